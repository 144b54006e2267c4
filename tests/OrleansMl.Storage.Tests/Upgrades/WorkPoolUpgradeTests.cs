using OrleansMl.Storage.Upgrades;

namespace OrleansMl.Storage.Tests.Upgrades;

public sealed class WorkPoolUpgradeTests
{
    [Fact]
    public void Separate_lists_become_one_and_a_run_gets_its_type()
    {
        var pool = ListedUpgrade.Apply(
            "WorkPoolState",
            WorkPoolUpgrade.Apply,
            """
            {"queue":[{"ticket":3,"run":"waiting","accelerator":"cuda"}],
             "leases":[{"leaseId":"lease-1","ticket":1,"run":"running","accelerator":"cpu"}],
             "workQueue":[{"ticket":4,"run":"work/waiting","accelerator":"import"}],
             "workLeases":[{"leaseId":"lease-2","ticket":2,"run":"work/running","accelerator":"import"}]}
            """
        );

        Assert.Equal(["training-run/waiting", "work/waiting"], Keys("queue"));
        Assert.Equal(["training-run/running", "work/running"], Keys("leases"));

        IEnumerable<string> Keys(string list) =>
            pool[list]!.AsArray().Select(entry => (string)entry!["run"]!);
    }
}
