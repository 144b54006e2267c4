using Grpc.Core;
using Grpc.Net.Client;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Gateway.Federated.Grpc.Protocol;
using OrleansMl.Gateway.Tests.Operations;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Numbers;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Gateway.Tests.Federated;

/// <summary>Devices that have a job's former weights download what changed.</summary>
public sealed class DeviceWeightsTests(GatewayCluster cluster)
{
    private const string Delta = "application/vnd.oml.delta";
    private const string Whole = "application/octet-stream";
    private const int Elements = 50_000;

    private static readonly UpdateLayout Layout = UpdateLayout.Of([
        new ParameterSpec("w", [Elements], true),
    ]);

    private static readonly byte[] Before = File(static i => MathF.Sin(i));
    private static readonly byte[] After = File(static i => MathF.Sin(i) * 1.0001f);

    [Fact]
    public async Task The_delta_reconstructs_the_new_file_byte_for_byte_and_is_computed_once()
    {
        await using var world = await DeviceGateway.StartAsync(cluster);
        var (first, second) = (await OpenAsync(world), await world.RegisterAsync());

        var answers = await Task.WhenAll(
            GetAsync(world, first.Token, first.Task, ArtifactId.Of(Before)),
            GetAsync(
                world,
                second.Token,
                (await world.CheckInAsync(second.Token)).Task!,
                ArtifactId.Of(Before)
            )
        );

        Assert.All(answers, answer => Assert.Equal((200, Delta), (answer.Status, answer.Type)));
        Assert.Equal(After, Apply(answers[0].Body));
        Assert.Equal(answers[0].Tag, answers[1].Tag);
        Assert.InRange(answers[0].Body.Length, 1, After.Length * 3 / 4);
    }

    [Fact]
    public async Task An_interrupted_delta_download_resumes_by_range()
    {
        await using var world = await DeviceGateway.StartAsync(cluster);
        var (token, task) = await OpenAsync(world);
        var from = ArtifactId.Of(Before);

        var begin = await GetAsync(world, token, task, from, "bytes=0-999");
        var rest = await GetAsync(world, token, task, from, "bytes=1000-", begin.Tag);

        Assert.Equal((206, 206), (begin.Status, rest.Status));
        Assert.Equal(After, Apply([.. begin.Body, .. rest.Body]));
    }

    [Fact]
    public async Task A_device_without_earlier_weights_of_the_job_gets_the_full_file()
    {
        await using var world = await DeviceGateway.StartAsync(cluster);
        // Stored, but owned by another job: a delta would leak these weights.
        var foreign = await StoreAsync(world, File(static i => i));
        var (token, task) = await OpenAsync(world);

        foreach (ArtifactId? from in (ArtifactId?[])[null, ArtifactId.Of("gone"u8), foreign])
        {
            var answer = await GetAsync(world, token, task, from);

            Assert.Equal((200, Whole), (answer.Status, answer.Type));
            Assert.Equal(After, answer.Body);
            Assert.Equal($"\"{ArtifactId.Of(After)}\"", answer.Tag);
        }
        DeviceGateway.Rejected(
            await world.SendAsync(
                token,
                HttpMethod.Get,
                $"/fl/v1/tasks/{task}/weights?from=yesterday"
            ),
            400,
            "invalid_request"
        );
    }

    [Fact]
    public async Task A_delta_that_saves_little_or_cannot_be_computed_is_not_sent()
    {
        await using var world = await DeviceGateway.StartAsync(cluster);
        var random = new Random(1);
        var other = File(_ => (random.NextSingle() - 0.5f) * MathF.Pow(2, random.Next(-60, 60)));
        var (token, task) = await OpenAsync(
            world,
            await StoreAsync(world, other),
            // Deleted from the store, though the job's plan still names it.
            ArtifactId.Of("deleted"u8)
        );

        foreach (var from in (ArtifactId[])[ArtifactId.Of(other), ArtifactId.Of("deleted"u8)])
            Assert.Equal(After, (await GetAsync(world, token, task, from)).Body);
    }

    [Fact]
    public async Task Over_gRPC_a_delta_is_sent_and_an_interrupted_download_resumes()
    {
        await using var world = await DeviceGateway.StartAsync(cluster);
        var (token, task) = await OpenAsync(world);
        using var channel = GrpcChannel.ForAddress(world.Gateway.GrpcUrl);
        var client = new DeviceService.DeviceServiceClient(channel);

        var delta = await CallAsync(
            new WeightsRequest { Task = task, From = ArtifactId.Of(Before).Hex }
        );
        var rest = await CallAsync(new WeightsRequest { Task = task, Offset = 1_000 });
        var error = await Assert.ThrowsAsync<RpcException>(() =>
            CallAsync(new WeightsRequest { Task = task, Offset = After.Length + 1 })
        );

        Assert.Equal(After, Apply(delta));
        Assert.Equal(After[1_000..], rest);
        Assert.Equal(StatusCode.InvalidArgument, error.StatusCode);
        Assert.Contains($"0 to {After.Length}", error.Status.Detail, StringComparison.Ordinal);

        async Task<byte[]> CallAsync(WeightsRequest request)
        {
            using var download = client.GetWeights(
                request,
                new Metadata { { "authorization", $"Bearer {token}" } },
                cancellationToken: TestContext.Current.CancellationToken
            );
            using var into = new MemoryStream();
            await foreach (
                var chunk in download.ResponseStream.ReadAllAsync(
                    TestContext.Current.CancellationToken
                )
            )
                chunk.Data.WriteTo(into);
            return into.ToArray();
        }
    }

    private static async Task<(string Token, string Task)> OpenAsync(
        DeviceGateway world,
        params IReadOnlyList<ArtifactId> earlier
    )
    {
        var before = await StoreAsync(world, Before);
        var offer = Offers.Of("phones", 2, await StoreAsync(world, After), After.Length);
        world.Open(
            offer with
            {
                Offer = offer.Offer with
                {
                    Round = offer.Offer.Round with { Earlier = [before, .. earlier] },
                },
            }
        );
        var token = (await world.RegisterAsync()).Token;
        return (token, (await world.CheckInAsync(token)).Task!);
    }

    private static async Task<ArtifactId> StoreAsync(DeviceGateway world, byte[] file)
    {
        using var content = new MemoryStream(file);
        return (
            await world.Gateway.Artifacts.PutAsync(content, TestContext.Current.CancellationToken)
        ).Id;
    }

    private static async Task<(int Status, string? Type, string? Tag, byte[] Body)> GetAsync(
        DeviceGateway world,
        string token,
        string task,
        ArtifactId? from,
        string? range = null,
        string? tag = null
    )
    {
        using var request = new HttpRequestMessage(
            HttpMethod.Get,
            $"/fl/v1/tasks/{task}/weights{(from is null ? "" : $"?from={from}")}"
        );
        request.Headers.TryAddWithoutValidation("Authorization", $"Bearer {token}");
        if (range is not null)
            request.Headers.TryAddWithoutValidation("Range", range);
        if (tag is not null)
            request.Headers.TryAddWithoutValidation("If-Range", tag);
        using var answer = await world.Gateway.Http.SendAsync(
            request,
            TestContext.Current.CancellationToken
        );
        return (
            (int)answer.StatusCode,
            answer.Content.Headers.ContentType?.MediaType,
            answer.Headers.ETag?.ToString(),
            await answer.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken)
        );
    }

    private static byte[] Apply(byte[] delta)
    {
        using var into = new MemoryStream();
        WeightsDelta.Apply(
            new MemoryStream(Before),
            new MemoryStream(delta),
            into,
            TestContext.Current.CancellationToken
        );
        return into.ToArray();
    }

    private static byte[] File(Func<int, float> value)
    {
        var builder = new SafetensorsBuilder();
        var random = new SplitMix64(1);
        Float32Codec.Instance.Encode(
            Layout,
            [.. Enumerable.Range(0, Elements).Select(value)],
            [],
            ref random,
            builder
        );
        return builder.ToBytes();
    }
}
