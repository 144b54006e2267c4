using OrleansMl.Hosting.Operations;
using OrleansMl.Hosting.Serving;
using OrleansMl.Services.Serving.Acceleration;
using OrleansMl.Silo.Operations;

namespace OrleansMl.Silo.Tests.Serving;

public sealed class ServingDeviceConfigurationTests
{
    [Fact]
    public void Each_device_has_its_own_budget() =>
        Assert.Equal(
            [
                new("cuda:0", 8L << 30),
                new("cuda:1", 4L << 30),
                new GpuBudget("webgpu:0", 512 << 20),
            ],
            Read("--Silo:ServingDevices=cuda:0=8GiB,cuda:1,webgpu:0=512MiB")
        );

    [Theory]
    [InlineData("cuda:0=8", "as in cuda:0=8GiB or webgpu:0=512MiB, got 'cuda:0=8'")]
    [InlineData("cuda:0,cuda:0=1GiB", "expected each device once")]
    [InlineData("webgpu:0,webgpu:1", "expected at most one webgpu device")]
    public void Invalid_devices_are_rejected(string devices, string expected) =>
        Assert.Contains(
            expected,
            Assert.Single(
                Assert
                    .Throws<ConfigurationException>(() => Read($"--Silo:ServingDevices={devices}"))
                    .Errors
            )
        );

    [Theory]
    [InlineData(null, "per_process_memory_fraction:0.75")]
    [InlineData("max_split_size_mb:64", "max_split_size_mb:64,per_process_memory_fraction:0.75")]
    [InlineData("per_process_memory_fraction:0.1", "per_process_memory_fraction:0.1")]
    public void Training_gets_what_the_serving_budgets_leave(string? configured, string expected) =>
        Assert.Equal(
            expected,
            SharedGpuMemory.CreateSettings(
                configured,
                [new("cuda:0", 4L << 30), new("cuda:1", 4L << 30)],
                new Dictionary<string, long> { ["cuda:0"] = 16L << 30, ["cuda:1"] = 32L << 30 }
            )
        );

    private static IReadOnlyList<GpuBudget> Read(params string[] arguments) =>
        SiloConfiguration
            .Load(SiloCommandLine.Parse(arguments), new Dictionary<string, string?>())
            .Silo.ServingBudgets();
}
