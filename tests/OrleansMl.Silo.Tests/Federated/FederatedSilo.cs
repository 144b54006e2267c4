using Microsoft.Extensions.DependencyInjection;
using Orleans;
using OrleansMl.Client;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Engines.Onnx.Tests.Serving;
using OrleansMl.Silo.Tests.Serving;

namespace OrleansMl.Silo.Tests.Federated;

/// <summary>A whole silo in this process with a model, y = x·weight + bias, that devices train.</summary>
internal sealed class FederatedSilo : IAsyncDisposable
{
    public const string Model = "start";

    /// <summary>Values of a row of x, and of y.</summary>
    public const int Width = 192;

    private readonly InProcessSilo _silo;

    private FederatedSilo(InProcessSilo silo)
    {
        _silo = silo;
        Client = new OrleansMlClient(new OrleansMlClientOptions { Endpoints = [silo.Http] });
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public Uri Url => _silo.Http;

    public IServiceProvider Services => _silo.Services;

    /// <summary>An operator's client.</summary>
    public OrleansMlClient Client { get; }

    /// <param name="settings">Further arguments of the silo's command line.</param>
    public static async Task<FederatedSilo> StartAsync(params string[] settings)
    {
        var silo = new FederatedSilo(await InProcessSilo.StartAsync(settings, Token, models: []));
        try
        {
            await silo.RegisterAsync();
            return silo;
        }
        catch
        {
            await silo.DisposeAsync();
            throw;
        }
    }

    /// <summary>Submits a one-round job that needs the given number of updates.</summary>
    /// <param name="rule">How they are combined.</param>
    /// <param name="overprovision">How many times as many devices get the task.</param>
    public Task<FederatedJobSnapshot> SubmitAsync(
        string job,
        int devices,
        string rule = "mean",
        int overprovision = 1
    ) =>
        Client.Federated.SubmitAsync(
            $$"""
            name: {{job}}
            model: { start: {{Model}}@1, register_as: {{job}} }
            cohort: { size: {{devices}}, quorum: {{devices}}, overprovision: {{overprovision}}, deadline_seconds: 600 }
            aggregation: { rule: {{rule}} }
            secure: { enabled: false }
            stop: { rounds: 1 }
            seed: 1
            """,
            Token
        );

    /// <summary>Waits until the job meets the condition.</summary>
    public async Task<FederatedJobSnapshot> WaitAsync(
        string job,
        Func<FederatedJobSnapshot, bool> holds
    )
    {
        // Poll, since the condition need not involve a state change.
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        while (true)
        {
            var now = await Client.Federated.GetAsync(job, Token);
            if (holds(now))
                return now;
            Assert.True(now.EndedAt is null, $"{job} is {now.Phase}: {now.Error}");
            await timer.WaitForNextTickAsync(Token);
        }
    }

    /// <summary>Runs a job without faults and returns its final weights.</summary>
    public async Task<ArtifactId> RunAsync(string job, int devices, string rule = "mean")
    {
        await SubmitAsync(job, devices, rule);
        for (var number = 1; number <= devices; number++)
        {
            using var device = await BeginAsync(job);
            using var answer = await device.SendAsync(DeviceUpdate.Of(number));
            Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync(Token));
        }
        return await EndAsync(job, devices);
    }

    /// <summary>Asserts that the job succeeded with all devices in each round, and returns its weights.</summary>
    public async Task<ArtifactId> EndAsync(string job, int devices)
    {
        var ended = await WaitAsync(job, now => now.EndedAt is not null);
        Assert.True(ended.Phase is FederatedJobPhase.Succeeded, $"{ended.Phase}: {ended.Error}");
        Assert.All(await Client.Federated.GetRoundsAsync(job, cancellationToken: Token), round =>
            Assert.Equal((RoundPhase.Done, devices), (round.Phase, round.Accepted))
        );
        return ended.Base!.Value;
    }

    /// <summary>A device with a task of the job's open round.</summary>
    public Task<RawDevice> BeginAsync(string job) => RawDevice.BeginAsync(_silo.Http, job);

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await _silo.DisposeAsync();
    }

    private async Task RegisterAsync()
    {
        var (weight, bias) = (new float[Width * Width], new float[Width]);
        for (var i = 0; i < weight.Length; i++)
            weight[i] = MathF.Sin(i);
        var store = _silo.Services.GetRequiredService<IArtifactStore>();
        var onnx = await PutAsync(
            store,
            OnnxBytes.Model(
                OnnxBytes.Graph(
                    OnnxBytes.Node("MatMul", ["x", "weight"], ["product"]),
                    OnnxBytes.Node("Add", ["product", "bias"], ["y"]),
                    OnnxBytes.Constant(
                        "weight",
                        OnnxBytes.Float,
                        [Width, Width],
                        OnnxBytes.Raw(weight)
                    ),
                    OnnxBytes.Constant("bias", OnnxBytes.Float, [Width], OnnxBytes.Raw(bias)),
                    OnnxBytes.Input("x", OnnxBytes.Float, "rows", Width),
                    OnnxBytes.Output("y", OnnxBytes.Float, "rows", Width)
                )
            )
        );
        var weights = await PutAsync(store, DeviceUpdate.Write(weight, bias));
        await _silo
            .Services.GetRequiredService<IGrainFactory>()
            .GetGrain<IModelGrain>(Model)
            .RegisterVersionAsync(
                new ModelRegistration
                {
                    CommandId = Model,
                    Onnx = onnx,
                    Weights = weights,
                    Signature = new ModelSignature
                    {
                        Inputs = [Tensor("x")],
                        Outputs = [Tensor("y")],
                    },
                    Lineage = new ModelLineage(),
                },
                Token
            );
    }

    private static TensorSignature Tensor(string name) =>
        new()
        {
            Name = name,
            Datatype = "FP32",
            Shape = [-1, Width],
        };

    private static async Task<ArtifactId> PutAsync(IArtifactStore store, byte[] content)
    {
        using var stream = new MemoryStream(content);
        return (await store.PutAsync(stream, Token)).Id;
    }
}
