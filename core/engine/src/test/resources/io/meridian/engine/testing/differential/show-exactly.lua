-- Runs the script that is the first argument, and writes its results or its error as one line of printable characters.
local function quoted(byte) return string.format('\\%03d', byte:byte()) end
local function show(value)
  local kind = type(value)
  if kind == 'string' then return '"' .. value:gsub('[%c"\\\128-\255]', quoted) .. '"' end
  if kind == 'number' then return string.format('%.17g', value) end
  if kind == 'table' then
    local fields = {}
    for key, field in pairs(value) do fields[#fields + 1] = show(key) .. '=' .. show(field) end
    table.sort(fields)
    return '{' .. table.concat(fields, ', ') .. '}'
  end
  return kind == 'function' and kind or tostring(value)
end
local function showAll(ok, ...)
  local shown = {}
  for i = 1, select('#', ...) do shown[i] = show((select(i, ...))) end
  return (ok and '' or 'error ') .. table.concat(shown, ' ')
end
return showAll(pcall(loadstring(ARGV[1], '@user_script')))
