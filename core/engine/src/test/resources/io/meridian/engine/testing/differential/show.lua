local script, refusal = loadstring(ARGV[1], '@user_script')
if not script then
    return 'refused: ' .. refusal
end
local function show(value, depth)
    local kind = type(value)
    if kind == 'string' then
        return '"' .. value .. '"'
    elseif kind == 'table' and depth < 3 then
        local text = '{'
        for at = 1, #value do
            text = text .. show(value[at], depth + 1) .. ','
        end
        return text .. '}'
    elseif kind == 'number' or kind == 'boolean' or kind == 'nil' then
        return tostring(value)
    end
    return kind
end
local function all(...)
    local text = ''
    for at = 1, select('#', ...) do
        text = text .. ' ' .. show((select(at, ...)), 0)
    end
    return text
end
return all(pcall(script))
