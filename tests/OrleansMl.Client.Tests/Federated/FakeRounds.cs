using System.Collections.Concurrent;
using Microsoft.AspNetCore.Http;
using OrleansMl.Client.Federated;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Numbers;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Client.Tests.Federated;

/// <summary>The devices' protocol of a gateway with one job: each check-in gets its next round. Reads updates as the server does.</summary>
internal sealed class FakeRounds : IAsyncDisposable
{
    public static readonly UpdateLayout Layout = UpdateLayout.Of([
        new ParameterSpec("dense.weight", [3, 4], true),
        new ParameterSpec("dense.bias", [5], true),
    ]);

    // Devices call concurrently.
    private readonly ConcurrentDictionary<string, byte[]> _served = [];
    private int _round;

    private FakeRounds(FakeGateway gateway) => Gateway = gateway;

    public FakeGateway Gateway { get; }

    public DevicePlan Plan { get; set; } =
        new()
        {
            Revision = 1,
            Model = new DevicePlanModel
            {
                Tensors =
                [
                    .. Layout.Tensors.Select(t => new DeviceTensor
                    {
                        Name = t.Name,
                        Shape = t.Shape,
                    }),
                ],
            },
            Work = new DeviceWork
            {
                Epochs = 1,
                Batch = 10,
                LearningRate = 0.5,
                MaxExamples = 100,
                Seed = 3,
            },
        };

    /// <summary>The initial weights.</summary>
    public float[] Weights { get; set; } =
    [.. Enumerable.Range(0, (int)Layout.Elements).Select(i => i / 4f)];

    /// <summary>SCAFFOLD's control of the server; null: not in the file, as before the first round.</summary>
    public float[]? Control { get; set; }

    /// <summary>A head that devices don't share, in the file but not in the plan; null: there is none.</summary>
    public float[]? Head { get; set; }

    /// <summary>Whether to corrupt the deltas that it sends.</summary>
    public bool DamagesDeltas { get; set; }

    /// <summary>A second model in addition to <see cref="Weights"/>, or null. The plan must declare it.</summary>
    public float[]? Other { get; set; }

    /// <summary>The rejection to return for subsequent updates, or null to accept them.</summary>
    public (int Status, string Reason)? Rejection { get; set; }

    public static async Task<FakeRounds> StartAsync()
    {
        var rounds = new FakeRounds(await FakeGateway.StartAsync());
        rounds
            .Gateway.On("POST", "/fl/v1/devices", (context, count) =>
                FakeGateway.Json(context, Registered($"omld_{count}"))
            )
            .On("POST", "/fl/v1/check-in", (context, _) => rounds.OfferAsync(context))
            .On("GET", "/fl/v1/tasks/t1/weights", (context, _) => rounds.SendWeightsAsync(context))
            .On("PUT", "/fl/v1/tasks/t1/update", (context, _) => rounds.TakeAsync(context));
        return rounds;
    }

    public static DeviceRegistered Registered(string token) =>
        new()
        {
            Device = 42,
            Token = token,
            ExpiresAt = new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero),
        };

    public Task OfferAsync(HttpContext context) => OfferAsync(context, ++_round);

    public Task OfferAsync(HttpContext context, int round, string? group = null)
    {
        var file = File();
        return FakeGateway.Json(
            context,
            new CheckInResponse
            {
                Task = "t1",
                Job = "phones",
                Round = round,
                Plan = Plan,
                Group = group,
                Base = new BaseWeights { Sha256 = ArtifactId.Of(file), Bytes = file.Length },
                RemainingSeconds = 60,
            }
        );
    }

    public UpdateFile LastUpdate()
    {
        var request = Gateway.Requests.Last(r => r.Method == "PUT");
        Assert.Equal($"?sha256={ArtifactId.Of(request.Body)}", request.Query);
        return UpdateFile.Open(
            request.Body,
            ClusterTensors.Repeat(Layout, Plan.Clusters),
            UpdateCodecs.Create(Plan.Update),
            Plan.Control ? 2 : 1
        );
    }

    public static float[] Read(UpdateFile update, int set = 0)
    {
        var values = new float[update.Layout.Elements];
        update.Read(set, 0, values);
        return values;
    }

    /// <summary>A training whose outcome is known: adds to the weights.</summary>
    public static LocalTraining Adds(params float[] change) =>
        (task, _) =>
        {
            for (var i = 0; i < change.Length; i++)
                task.Weights.Values[i] += change[i];
            return Task.FromResult(
                new LocalUpdate
                {
                    Examples = 7,
                    Steps = 4,
                    Loss = 0.25,
                    Metrics = new Dictionary<string, double> { ["accuracy"] = 0.5 },
                }
            );
        };

    public ValueTask DisposeAsync() => Gateway.DisposeAsync();

    /// <summary>Sends a delta against a previously served file, or else the full weights.</summary>
    private async Task SendWeightsAsync(HttpContext context)
    {
        var file = File();
        context.Response.ContentType = "application/octet-stream";
        if (_served.TryGetValue(context.Request.Query["from"].ToString(), out var before))
        {
            using var delta = new MemoryStream();
            WeightsDelta.Write(
                new MemoryStream(before),
                new MemoryStream(file),
                delta,
                context.RequestAborted
            );
            context.Response.ContentType = "application/vnd.oml.delta";
            await context.Response.Body.WriteAsync(
                delta.ToArray().AsMemory(DamagesDeltas ? 1 : 0),
                context.RequestAborted
            );
            return;
        }
        _served[ArtifactId.Of(file).Hex] = file;
        await context.Response.Body.WriteAsync(file, context.RequestAborted);
    }

    private Task TakeAsync(HttpContext context) =>
        Rejection is var (status, reason)
            ? FakeGateway.Json(
                context,
                new
                {
                    error = "it ended",
                    code = reason,
                    reason,
                },
                status
            )
            : FakeGateway.Json(context, new UpdateResponse { Round = _round });

    private byte[] File()
    {
        var builder = new SafetensorsBuilder();
        var random = new SplitMix64(1);
        Float32Codec.Instance.Encode(Layout, Weights, [], ref random, builder);
        if (Head is not null)
            Float32Codec.Instance.Encode(
                UpdateLayout.Of([new ParameterSpec("head.weight", [Head.Length], true)]),
                Head,
                [],
                ref random,
                builder
            );
        if (Other is not null)
        {
            builder.Prefix = ClusterTensors.Prefix(1);
            Float32Codec.Instance.Encode(Layout, Other, [], ref random, builder);
        }
        if (Control is not null)
        {
            builder.Prefix = UpdateFile.Prefix(1);
            Float32Codec.Instance.Encode(Layout, Control, [], ref random, builder);
        }
        return builder.ToBytes();
    }
}
