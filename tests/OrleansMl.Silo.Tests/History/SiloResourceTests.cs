using Microsoft.Extensions.Time.Testing;
using OrleansMl.Core.History;
using OrleansMl.Hosting.History;

namespace OrleansMl.Silo.Tests.History;

public sealed class SiloResourceTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("oml-machine-").FullName;
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task A_machine_counts_waiting_for_disks_as_idle_and_caches_as_free()
    {
        Write("proc/meminfo", "MemTotal:  1000 kB\nMemFree:  100 kB\nMemAvailable:  750 kB\n");
        Write("proc/stat", "cpu  100 0 100 500 0 0 0 0 0 0\n");
        var source = new SiloResourceSource("silo-1", _root, new MachineUsage(_time, _root));
        Write("proc/stat", "cpu  130 0 110 540 20 0 0 0 30 0\n");

        var values = await SampleAsync(source);

        Assert.Equal(0.4, values.Mean(HistoryField.Cpu));
        Assert.Equal(0.25, values.Mean(HistoryField.Memory));
    }

    [Fact]
    public async Task A_container_is_measured_against_its_limits()
    {
        Write("proc/meminfo", "MemTotal:  1000000 kB\nMemAvailable:  750 kB\n");
        Write("proc/self/cgroup", "0::/\n");
        Write("sys/fs/cgroup/memory.max", "4000\n");
        Write("sys/fs/cgroup/memory.current", "3000\n");
        Write("sys/fs/cgroup/memory.stat", "anon 2000\ninactive_file 1000\n");
        Write("sys/fs/cgroup/cpu.max", "50000 100000\n");
        Write("sys/fs/cgroup/cpu.stat", "usage_usec 1000000\n");
        var source = new SiloResourceSource("silo-1", _root, new MachineUsage(_time, _root));
        Write("sys/fs/cgroup/cpu.stat", "usage_usec 5000000\n");
        _time.Advance(TimeSpan.FromSeconds(10));

        var values = await SampleAsync(source);

        Assert.Equal(0.8, values.Mean(HistoryField.Cpu)!.Value, 1e-6);
        Assert.Equal(0.5, values.Mean(HistoryField.Memory));
    }

    [Fact]
    public void A_value_that_a_gpu_does_not_report_is_omitted()
    {
        var values = GpuSource.Parse("0, 87, 4096, 16384\r\n1, [N/A], 0, 16384\n");

        Assert.Equal(0.87, values.Mean(HistoryField.Gpu, "cuda:0"));
        Assert.Equal(0.25, values.Mean(HistoryField.GpuMemory, "cuda:0"));
        Assert.Null(values.Mean(HistoryField.Gpu, "cuda:1"));
        Assert.Equal(0, values.Mean(HistoryField.GpuMemory, "cuda:1"));
    }

    public void Dispose() => Directory.Delete(_root, recursive: true);

    private async Task<HistoryValues> SampleAsync(SiloResourceSource source)
    {
        var now = _time.GetUtcNow();
        return Assert
            .Single(await source.SampleAsync(now, now, TestContext.Current.CancellationToken))
            .Values;
    }

    private void Write(string file, string text)
    {
        var path = Path.Combine(_root, file);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
    }
}
