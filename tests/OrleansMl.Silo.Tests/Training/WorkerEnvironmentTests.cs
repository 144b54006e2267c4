using OrleansMl.Core.Training.Workers;
using OrleansMl.Hosting.Training;

namespace OrleansMl.Silo.Tests.Training;

public sealed class WorkerEnvironmentTests
{
    [Fact]
    public void A_worker_gets_its_threads_but_no_secrets()
    {
        var environment = new Dictionary<string, string?>
        {
            ["OML_API_KEY"] = "secret",
            ["AWS_SECRET_ACCESS_KEY"] = "secret",
            ["PATH"] = "/bin",
        };

        WorkerLauncher.SetEnvironment(environment, 3, 1 << 30);

        Assert.Equal("3", environment["OMP_NUM_THREADS"]);
        Assert.Equal("/bin", environment["PATH"]);
        Assert.DoesNotContain("secret", environment.Values);
    }

    [Theory]
    [InlineData(false, "0", null)]
    [InlineData(true, null, "1")]
    public void Only_the_setting_decides_about_tf32(bool isAllowed, string? driver, string? worker)
    {
        var environment = new Dictionary<string, string?>
        {
            ["NVIDIA_TF32_OVERRIDE"] = "1",
            [WorkerProtocol.Tf32Variable] = "1",
        };

        WorkerLauncher.SetEnvironment(environment, 1, memoryLimit: null, isAllowed);

        Assert.Equal(driver, environment.GetValueOrDefault("NVIDIA_TF32_OVERRIDE"));
        Assert.Equal(worker, environment.GetValueOrDefault(WorkerProtocol.Tf32Variable));
    }
}
