using Microsoft.AspNetCore.Http;
using OrleansMl.Client.Tests;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Numbers;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Cli.Tests.Federated;

/// <summary>A gateway with one federated job of a few rounds, all of which begin with the same weights. Keeps every update.</summary>
internal sealed class FakeFederation : IAsyncDisposable
{
    private const int Size = 3;
    private const int Rounds = 3;

    private static readonly UpdateLayout Layout = UpdateLayout.Of([
        new ParameterSpec("w", [2, 4], true),
    ]);

    private static readonly byte[] Weights = File();

    private readonly Lock _lock = new();
    private readonly int _admits;
    private TaskCompletionSource _next = New();
    private int _round = 1;
    private readonly HashSet<(int Round, string Device)> _turns = [];
    private int _admitted;

    private FakeFederation(FakeGateway gateway, int admits) =>
        (Gateway, _admits) = (gateway, admits);

    public FakeGateway Gateway { get; }

    /// <summary>The uploaded deltas, by round and device. Devices are numbered in registration order.</summary>
    public SortedDictionary<(int Round, string Device), float[]> Updates { get; } = [];

    /// <summary>Devices that asked for work in a round in which they had it already; a gateway would let them wait for the next one.</summary>
    public int AskedTwice { get; private set; }

    /// <param name="admits">Devices that get a round's task.</param>
    public static async Task<FakeFederation> StartAsync(int admits = Size)
    {
        var fake = new FakeFederation(await FakeGateway.StartAsync(), admits);
        fake.Gateway.On("POST", "/api/v1/federated/jobs", (context, _) =>
                FakeGateway.Json(context, fake.Job(), 202)
            )
            .On("GET", "/api/v1/federated/jobs/phones", (context, _) => fake.ShowAsync(context))
            .OnJson(
                "GET",
                "/api/v1/models/fashion/versions/1",
                new ModelVersionSnapshot
                {
                    Id = new ModelVersionId("fashion", 1),
                    Onnx = ArtifactId.Of("model"u8),
                    Signature = new ModelSignature
                    {
                        Inputs = [Input("a"), Input("b"), Input("c"), Input("d")],
                        Outputs = [],
                        ClassLabels = ["0", "1"],
                    },
                    Lineage = new ModelLineage(),
                }
            )
            .On("POST", "/fl/v1/devices", (context, count) => FakeGateway.Json(
                    context,
                    new DeviceRegistered
                    {
                        Device = count,
                        Token = $"{count}",
                        ExpiresAt = DateTimeOffset.UnixEpoch,
                    }
                ))
            .OnJson(
                "POST",
                "/api/v1/federated/jobs/phones/cancel",
                fake.Job() with
                {
                    Phase = FederatedJobPhase.Cancelled,
                }
            )
            .OnJson(
                "GET",
                "/fl/v1/jobs/phones/model",
                new CurrentModel
                {
                    Job = "phones",
                    Round = 0,
                    Model = Plan(1).Model,
                    Weights = new DeviceFile
                    {
                        Sha256 = ArtifactId.Of(Weights),
                        Bytes = Weights.Length,
                    },
                }
            )
            .On("POST", "/fl/v1/check-in", (context, _) => fake.CheckInAsync(context));
        for (var round = 1; round <= Rounds; round++)
        {
            var number = round;
            fake.Gateway.On("GET", $"/fl/v1/tasks/{round}/weights", (context, _) =>
                    context.Response.Body.WriteAsync(Weights, context.RequestAborted).AsTask()
                )
                .On("PUT", $"/fl/v1/tasks/{round}/update", (context, _) =>
                    fake.TakeAsync(context, number)
                );
        }
        return fake;
    }

    public ValueTask DisposeAsync() => Gateway.DisposeAsync();

    private async Task CheckInAsync(HttpContext context)
    {
        var device = context.Request.Headers.Authorization.ToString();
        var isTurn = true;
        while (true)
        {
            Task next;
            lock (_lock)
            {
                next = _next.Task;
                if (_round <= Rounds && _admitted < _admits)
                {
                    isTurn = _turns.Add((_round, device));
                    _admitted += isTurn ? 1 : 0;
                    AskedTwice += isTurn ? 0 : 1;
                    break;
                }
            }
            await next.WaitAsync(context.RequestAborted);
        }
        await FakeGateway.Json(
            context,
            !isTurn
                ? new CheckInResponse { RetryAfterSeconds = 0 }
                : new CheckInResponse
                {
                    Task = $"{_round}",
                    Job = "phones",
                    Round = _round,
                    Plan = Plan(_round),
                    Base = new BaseWeights
                    {
                        Sha256 = ArtifactId.Of(Weights),
                        Bytes = Weights.Length,
                    },
                }
        );
    }

    private async Task TakeAsync(HttpContext context, int round)
    {
        using var body = new MemoryStream();
        await context.Request.Body.CopyToAsync(body, context.RequestAborted);
        using var update = UpdateFile.Open(body.ToArray(), Layout, Float32Codec.Instance);
        var change = new float[Layout.Elements];
        update.Read(0, 0, change);
        var isLate = false;
        lock (_lock)
        {
            isLate = round != _round;
            if (!isLate)
                Updates[(round, context.Request.Headers.Authorization.ToString())] = change;
            if (!isLate && Updates.Keys.Count(key => key.Round == round) == Size)
            {
                (_round, _admitted) = (_round + 1, 0);
                var next = _next;
                _next = New();
                next.SetResult();
            }
        }
        // The job's end is reported before the response to its last update.
        if (_round > Rounds)
            await Task.Delay(
                TimeSpan.FromMilliseconds(100),
                TimeProvider.System,
                context.RequestAborted
            );
        await (
            isLate
                ? FakeGateway.Error(context, 409, "round_closed", "the round ended")
                : FakeGateway.Json(context, new UpdateResponse { Round = round })
        );
    }

    private async Task ShowAsync(HttpContext context)
    {
        Task? next = null;
        lock (_lock)
        {
            if (context.Request.Query["wait"] == $"{_round}")
                next = _next.Task;
        }
        if (next is not null)
            await next.WaitAsync(context.RequestAborted);
        await FakeGateway.Json(context, Job());
    }

    public FederatedJobSnapshot Job() =>
        new()
        {
            Spec = new FederatedSpec
            {
                Config = "name: phones",
                Name = "phones",
                Model = new FederatedModel
                {
                    Start = new ModelVersionId("fashion", 1),
                    RegisterAs = "fashion",
                },
                Stop = new StoppingSpec { Rounds = Rounds },
            },
            Phase = _round > Rounds ? FederatedJobPhase.Succeeded : FederatedJobPhase.Running,
            Revision = _round,
            Round = _round,
        };

    private static TensorSignature Input(string name) =>
        new()
        {
            Name = name,
            Datatype = "FP32",
            Shape = [-1],
        };

    private static DevicePlan Plan(int round) =>
        new()
        {
            Revision = round,
            Model = new DevicePlanModel
            {
                Tensors = [new DeviceTensor { Name = "w", Shape = [2, 4] }],
                Network = new DenseNetwork
                {
                    Inputs = 4,
                    Scale = [1 / 255.0],
                    Layers =
                    [
                        new DenseLayer
                        {
                            Weight = "w",
                            Inputs = 4,
                            Outputs = 2,
                        },
                    ],
                },
            },
            Work = new DeviceWork
            {
                Epochs = 1,
                Batch = 2,
                LearningRate = 0.5,
                MaxExamples = 100,
                Seed = round,
            },
        };

    private static byte[] File()
    {
        var builder = new SafetensorsBuilder();
        var random = new SplitMix64(1);
        Float32Codec.Instance.Encode(Layout, new float[Layout.Elements], [], ref random, builder);
        return builder.ToBytes();
    }

    private static TaskCompletionSource New() =>
        new(TaskCreationOptions.RunContinuationsAsynchronously);
}
