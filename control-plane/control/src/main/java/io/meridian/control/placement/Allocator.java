// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.placement;

import io.meridian.control.catalog.GroupAllocator;
import io.meridian.control.common.ControlException;
import io.meridian.control.common.ControlException.Kind;
import io.meridian.control.controller.OnDemandGroups;
import io.meridian.control.records.RecordStore;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.GroupSpec;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.TopologyEdit.RefusedException;
import io.meridian.proto.DatabaseRecord;
import java.util.concurrent.TimeoutException;

/** Puts a new database into a group with its home and regions, adding one if necessary. Thread-safe. */
public record Allocator(OnDemandGroups groups, GroupLoads loads, RecordStore store) implements GroupAllocator {
    @Override
    public GroupId allocate(DatabaseRecord draft) {
        GroupSpec spec = GroupSpec.of(draft.getPlacement(), draft.getUuid());
        try {
            return groups.obtain(spec, loads::rankOf);
        } catch (RefusedException refused) {
            throw Kind.CONFLICT.error("nothing was created: " + refused.getMessage());
        } catch (TimeoutException unavailable) {
            throw Kind.UNAVAILABLE.error("nothing was created: " + unavailable.getMessage());
        } catch (InterruptedException _) {
            throw ControlException.interrupted(Kind.UNAVAILABLE);
        }
    }

    @Override
    public boolean accepts(DatabaseRecord record) {
        try {
            return groups.topologyAfter(store.revision())
                    .findGroup(GroupId.parse(record.getFirstGroup()))
                    .filter(group -> group.admits(record.getUuid()) && !group.isStarting())
                    // The name may belong to a later group by now.
                    .filter(group -> group.isDedicated()
                                    == record.getPlacement().getDedicated()
                            && group.survivesRegion() == record.getPlacement().getSurvivesRegion())
                    .filter(group ->
                            group.covers(new RegionId(record.getPlacement().getHome()))
                                    && record.getPlacement().getReadRegionsList().stream()
                                            .map(RegionId::new)
                                            .allMatch(group::covers))
                    .isPresent();
        } catch (TimeoutException unavailable) {
            throw Kind.UNAVAILABLE.error(String.valueOf(unavailable.getMessage()));
        } catch (InterruptedException _) {
            throw ControlException.interrupted(Kind.UNAVAILABLE);
        }
    }
}
