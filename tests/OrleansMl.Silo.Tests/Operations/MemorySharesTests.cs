using OrleansMl.Hosting.Operations;

namespace OrleansMl.Silo.Tests.Operations;

public sealed class MemorySharesTests : IDisposable
{
    private const long Gibibyte = 1L << 30;
    private readonly string _root = Directory.CreateTempSubdirectory("oml-test-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Theory]
    // A pod's own view of version 2.
    [InlineData("0::/", "sys/fs/cgroup/memory.max", "8589934592", 8)]
    // A service below a slice that has the limit.
    [InlineData(
        "0::/system.slice/oml.service",
        "sys/fs/cgroup/system.slice/memory.max",
        "4294967296",
        4
    )]
    // Version 1 shows a container the machine's path, and the container's files at the top.
    [InlineData(
        "5:cpu:/x\n4:memory:/docker/abc",
        "sys/fs/cgroup/memory/memory.limit_in_bytes",
        "2147483648",
        2
    )]
    [InlineData("0::/", "sys/fs/cgroup/memory.max", "max", null)]
    [InlineData(
        "4:memory:/",
        "sys/fs/cgroup/memory/memory.limit_in_bytes",
        "9223372036854771712",
        null
    )]
    public void A_containers_limit_is_found_in_both_versions_of_control_groups(
        string groups,
        string file,
        string limit,
        int? expected
    )
    {
        Write("proc/self/cgroup", groups);
        Write("proc/meminfo", "MemTotal:       67108864 kB\nMemFree:          256384 kB\n");
        Write(file, limit);

        Assert.Equal(expected * Gibibyte, ContainerMemory.ReadLimit(_root));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(4)]
    public void Silo_and_workers_together_stay_below_the_containers_limit(int slots)
    {
        var shares = MemoryShares.Of(8 * Gibibyte, 64 * Gibibyte, slots);

        var sum = (slots * shares.Worker) + shares.Heap!.Value + shares.Models!.Value;
        Assert.InRange(sum, 0.75 * 8 * Gibibyte, 0.9 * 8 * Gibibyte);
        Assert.Equal(8 * Gibibyte, shares.Total);
    }

    private void Write(string file, string text)
    {
        var path = Path.Combine(_root, file);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
    }
}
