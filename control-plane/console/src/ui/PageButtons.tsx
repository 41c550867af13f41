// SPDX-License-Identifier: Apache-2.0
import { ChevronFirst, ChevronLast, ChevronLeft, ChevronRight } from "lucide-react";
import type { ReactNode } from "react";
import { IconButton } from "./Button";

interface PageButtonsProps {
  isFirst: boolean;
  isLast: boolean;
  onFirst: () => void;
  onPrevious: () => void;
  onNext: () => void;
  /** Absent if the pages can only be read in order. */
  onLast?: () => void;
}

export function PageButtons({ isFirst, isLast, onFirst, onPrevious, onNext, onLast }: PageButtonsProps): ReactNode {
  return (
    <>
      <IconButton icon={ChevronFirst} label="First page" isDisabled={isFirst} onPress={onFirst} />
      <IconButton icon={ChevronLeft} label="Previous page" isDisabled={isFirst} onPress={onPrevious} />
      <IconButton icon={ChevronRight} label="Next page" isDisabled={isLast} onPress={onNext} />
      {onLast && <IconButton icon={ChevronLast} label="Last page" isDisabled={isLast} onPress={onLast} />}
    </>
  );
}
