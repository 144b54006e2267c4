using CsCheck;
using OrleansMl.Core.Events;

namespace OrleansMl.Core.Tests.Events;

public sealed class PartitionShareTests
{
    [Fact]
    public void Three_rounds_assign_all_partitions_evenly_from_any_initial_state() =>
        Gen.Select(Gen.Int[1, 64], Gen.Int[1, 12], Gen.Int[0, 15].Array[64])
            .Seeded()
            .Sample(
                (partitions, members, start) =>
                {
                    var names = Enumerable.Range(0, members).Select(i => $"m{i}").ToList();
                    // Owners beyond the members are dead, or nobody.
                    var owners = Enumerable
                        .Range(0, partitions)
                        .Select(p => start[p] < members ? names[start[p]] : null)
                        .ToArray();
                    for (var turn = 0; turn < 3; turn++)
                    {
                        foreach (var name in names)
                        {
                            var mine = PartitionShare.Of(name, names, owners);
                            for (var p = 0; p < partitions; p++)
                            {
                                if (mine.Contains(p))
                                {
                                    Assert.True(owners[p] is null || owners[p] == name);
                                    owners[p] = name;
                                }
                                else if (owners[p] == name)
                                    owners[p] = null;
                            }
                        }
                    }
                    Assert.All(owners, Assert.NotNull);
                    var counts = names.Select(name => owners.Count(o => o == name)).ToList();
                    Assert.True(counts.Max() - counts.Min() <= 1);
                },
                writeLine: TestContext.Current.TestOutputHelper!.WriteLine
            );

    [Fact]
    public void A_member_with_its_fair_share_keeps_its_partitions() =>
        Assert.Equal([1, 3], PartitionShare.Of("b", ["a", "b"], ["a", "b", "a", "b"]));

    [Fact]
    public void A_new_member_takes_no_partition_if_they_cannot_be_divided_more_evenly() =>
        Assert.Equal([0, 2], PartitionShare.Of("b", ["a", "b"], ["b", null, "b"]));

    [Fact]
    public void A_non_member_gets_no_partitions() =>
        Assert.Empty(PartitionShare.Of("c", ["a", "b"], [null, null]));
}
