using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Acceleration;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Serving.Residency;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Services.Serving.Acceleration;

namespace OrleansMl.Grains.Tests.Serving.Acceleration;

public sealed class GpuPlacementTests : IAsyncDisposable
{
    // Room for one version with the default workspace.
    private const long Budget = 100 << 20;

    private readonly FakeGpus _gpus = new();
    private readonly string _file = Path.GetTempFileName();
    private GrainCluster _cluster = null!;

    [Fact]
    public async Task Versions_spread_over_the_devices_and_a_full_budget_evicts_only_from_its_own_device()
    {
        await StartAsync(Silo(new("cuda:0", Budget), new("cuda:1", Budget)));
        await AddAsync("plain", device: null);
        foreach (var model in new[] { "a", "b", "c" })
            await AddAsync(model, ServingDevice.Cuda);

        foreach (var model in new[] { "plain", "a", "b", "c" })
            await PredictAsync(model);

        Assert.Equal(["b silo-0 cuda:1", "c silo-0 cuda:0", "plain silo-0 "], await ListAsync());
    }

    [Fact]
    public async Task A_version_that_fails_moves_to_the_next_device_and_then_to_another_silo()
    {
        await StartAsync(
            Silo(new("cuda:0", 3 * Budget), new("cuda:1", Budget)),
            Silo(new GpuBudget("cuda:2", Budget))
        );
        await AddAsync("a", ServingDevice.Cuda);
        await AddAsync("neighbor", ServingDevice.Cuda);
        await PredictAsync("a");
        await PredictAsync("neighbor");

        foreach (var (failing, next) in new[] { ("cuda:0", "cuda:1"), ("cuda:1", "cuda:2") })
        {
            _gpus.RunFaults[failing] = AcceleratorFault.Failed;
            await Assert.ThrowsAsync<UnavailableException>(() => PredictAsync("a"));
            await PredictAsync("a");
            Assert.Equal(next, _gpus.Runs.Last());
        }

        Assert.Equal(["a silo-1 cuda:2", "neighbor silo-0 cuda:0"], await ListAsync());
    }

    [Fact]
    public async Task A_version_that_exceeds_its_workspace_gets_more_until_the_budget_is_too_small()
    {
        await StartAsync(Silo(new GpuBudget("cuda:0", 3 * Budget)));
        await AddAsync("fits", ServingDevice.Cuda);
        await AddAsync("huge", ServingDevice.Cuda);

        _gpus.NeededBytes = 200 << 20;
        await PredictAsync("fits");
        Assert.Equal(256 << 20, Assert.Single(await IndexAsync()).MemoryBytes);

        _gpus.NeededBytes = 400 << 20;
        await PredictAsync("huge");
        var placement = (await IndexAsync()).Single(each => each.Version.Name == "huge").Placement!;
        Assert.Equal("cpu", placement.Device);
        Assert.Contains("the device's budget is 314,572,800 bytes", placement.Fallback);
    }

    [Fact]
    public async Task A_large_request_costs_one_reload_and_an_oversized_one_is_rejected_on_the_gpu()
    {
        await StartAsync(Silo(new GpuBudget("cuda:0", 3 * Budget)));
        await AddAsync("a", ServingDevice.Cuda);

        _gpus.RunBytes = 290 << 20;
        await Assert.ThrowsAsync<UnavailableException>(() => PredictAsync("a"));
        await PredictAsync("a");

        _gpus.RunBytes = 1L << 30;
        var error = await Assert.ThrowsAsync<InvalidInputException>(() => PredictAsync("a"));
        Assert.Contains("budget of 314,572,800 bytes", error.Message);
        Assert.Equal(["a silo-0 cuda:0"], await ListAsync());
    }

    [Fact]
    public async Task Auto_leaves_a_small_model_on_the_cpu_and_a_new_policy_moves_it()
    {
        await StartAsync(Silo(new GpuBudget("webgpu:0", Budget)));
        _gpus.CpuPreference = "It is small.";
        await AddAsync("a", ServingDevice.Auto);
        await PredictAsync("a");
        Assert.Equal("It is small.", Assert.Single(await IndexAsync()).Placement!.Fallback);

        foreach (
            var (device, expected) in new[]
            {
                (ServingDevice.Webgpu, "webgpu:0"),
                (ServingDevice.Cpu, ""),
            }
        )
        {
            await SetAsync("a", device);
            await WaitUntilAsync("a", async () =>
                await ListAsync() is [var only] && only == $"a silo-0 {expected}"
            );
        }
        Assert.Equal(0, Service<ServingGpus>().All[0].ReservedBytes);
    }

    [Fact]
    public async Task A_silo_stops_forwarding_a_version_that_the_gpu_silo_runs_on_its_cpu()
    {
        await StartAsync(Silo(), Silo(new GpuBudget("cuda:0", Budget)));
        _gpus.CpuPreference = "It is small.";
        await AddAsync("a", ServingDevice.Auto);

        await WaitUntilAsync("a", async () => (await ListAsync()).Contains("a silo-0 cpu"));

        Assert.Empty(_gpus.Runs);
    }

    [Fact]
    public async Task Without_the_device_the_policy_warns_and_the_cpu_serves()
    {
        await StartAsync(Silo(new GpuBudget("webgpu:0", Budget)));

        var set = await AddAsync("a", ServingDevice.Cuda);
        await PredictAsync("a");

        Assert.Contains("no silo has a working cuda device", Assert.Single(set.Warnings!));
        Assert.Contains(
            "This silo has no cuda device",
            Assert.Single(await IndexAsync()).Placement!.Fallback
        );
    }

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        File.Delete(_file);
    }

    private static TestSilo Silo(params GpuBudget[] gpus) => new("gateway,serve", [], gpus);

    private async Task StartAsync(params TestSilo[] silos) =>
        _cluster = await GrainCluster.StartAsync(
            services => services.AddSingleton<IAcceleratorEngine>(_gpus),
            silos
        );

    private async Task<ServingPolicySnapshot> AddAsync(string model, ServingDevice? device)
    {
        var registration = TestModels.Registration(model);
        _cluster.Engine.Files[registration.Onnx.Hex] = _file;
        await _cluster.Model(model).RegisterVersionAsync(registration, GrainCluster.Cancel);
        return await SetAsync(model, device);
    }

    private Task<ServingPolicySnapshot> SetAsync(string model, ServingDevice? device) =>
        _cluster
            .Grains.GetGrain<IModelServingGrain>(model)
            .SetAsync(
                new()
                {
                    CommandId = $"set-{(int?)device}",
                    Policy = new() { Device = device },
                    By = "test",
                },
                GrainCluster.Cancel
            );

    // Time passes with each request, so that versions differ in their last use, and policies and reports are read again.
    private async Task PredictAsync(string model)
    {
        _cluster.Time.Advance(TimeSpan.FromSeconds(1));
        await Service<IVersionPredictor>()
            .PredictAsync(new(model, 1), TestModels.Request(1, 2), GrainCluster.Cancel);
    }

    private async Task WaitUntilAsync(string model, Func<Task<bool>> isReached)
    {
        for (var attempt = 0; !await isReached(); attempt++)
        {
            Assert.True(attempt < 500, string.Join("; ", await ListAsync()));
            await PredictAsync(model);
            await Task.Delay(
                TimeSpan.FromMilliseconds(20),
                TimeProvider.System,
                GrainCluster.Cancel
            );
        }
    }

    private Task<IReadOnlyList<ModelResidence>> IndexAsync() =>
        Service<IModelResidency>().IndexAsync(GrainCluster.Cancel);

    private async Task<List<string>> ListAsync() =>
        [
            .. (await IndexAsync()).Select(each =>
                $"{each.Version.Name} {each.Silo} {each.Placement?.Device}"
            ),
        ];

    private T Service<T>()
        where T : notnull =>
        _cluster
            .Inner.Silos.Single(silo => silo.Name == _cluster.Names[0])
            .ServiceProvider.GetRequiredService<T>();
}
