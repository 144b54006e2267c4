using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Gateway.Federated.Grpc.Protocol;
using OrleansMl.Gateway.Tests.Operations;

namespace OrleansMl.Gateway.Tests.Federated;

public sealed class DeviceGrpcTests(GatewayCluster cluster)
{
    private static readonly byte[] Weights = new byte[(1 << 20) + 5];
    private static readonly byte[] Update = "0123456789"u8.ToArray();

    [Fact]
    public async Task A_device_takes_part_over_grpc()
    {
        await using var world = await DeviceGateway.StartAsync(cluster);
        using var channel = GrpcChannel.ForAddress(world.Gateway.GrpcUrl);
        var client = new DeviceService.DeviceServiceClient(channel);
        var round = await world.OpenAsync("grpc", 4, Weights);
        var device = await client.RegisterAsync(
            new RegisterRequest { Secret = DeviceGateway.NewSecret() },
            cancellationToken: TestContext.Current.CancellationToken
        );
        var token = new Metadata { { "authorization", $"Bearer {device.Token}" } };

        var work = await client.CheckInAsync(
            new CheckInCall { Job = "grpc" },
            token,
            cancellationToken: TestContext.Current.CancellationToken
        );
        using var download = client.GetWeights(
            new WeightsRequest { Task = work.Task },
            token,
            cancellationToken: TestContext.Current.CancellationToken
        );
        using var weights = new MemoryStream();
        await foreach (
            var chunk in download.ResponseStream.ReadAllAsync(TestContext.Current.CancellationToken)
        )
            chunk.Data.WriteTo(weights);
        var answer = await PutAsync(client, token, work.Task, ArtifactId.Of(Update));

        Assert.Equal(("grpc", 4, round.Base.Hex), (work.Job, work.Round, work.BaseSha256));
        Assert.Contains("\"learningRate\":0.1", work.Plan, StringComparison.Ordinal);
        Assert.Equal(Weights, weights.ToArray());
        Assert.Equal(4, answer.Round);
        Assert.Equal(Update, Assert.Single(world.Intake.Taken).Bytes);
    }

    [Fact]
    public async Task Rejections_have_their_code_and_reason()
    {
        await using var world = await DeviceGateway.StartAsync(cluster);
        using var channel = GrpcChannel.ForAddress(world.Gateway.GrpcUrl);
        var client = new DeviceService.DeviceServiceClient(channel);
        var (token, task) = await DeviceProtocolTests.WorkAsync(world, "grpc-refused");
        var good = new Metadata { { "authorization", $"Bearer {token}" } };

        var damaged = await Assert.ThrowsAsync<RpcException>(() =>
            PutAsync(client, good, task, ArtifactId.Of("other"u8))
        );
        var anonymous = await Assert.ThrowsAsync<RpcException>(() =>
            PutAsync(client, [], task, ArtifactId.Of(Update))
        );

        Assert.Equal(
            (StatusCode.InvalidArgument, "update_rejected", UpdateRefusals.Checksum),
            Told(damaged)
        );
        Assert.Equal((StatusCode.Unauthenticated, "unauthorized", "unknown"), Told(anonymous));
        Assert.Empty(world.Intake.Taken);
    }

    private static (StatusCode, string?, string?) Told(RpcException error) =>
        (
            error.StatusCode,
            error.Trailers.GetValue("error-code"),
            error.Trailers.GetValue("error-reason")
        );

    // In two messages.
    private static async Task<UpdateReply> PutAsync(
        DeviceService.DeviceServiceClient client,
        Metadata token,
        string task,
        ArtifactId announced
    )
    {
        using var upload = client.PutUpdate(
            token,
            cancellationToken: TestContext.Current.CancellationToken
        );
        try
        {
            await upload.RequestStream.WriteAsync(
                new UpdateChunk
                {
                    Task = task,
                    Sha256 = announced.Hex,
                    Bytes = Update.Length,
                    Data = ByteString.CopyFrom(Update, 0, 4),
                },
                TestContext.Current.CancellationToken
            );
            await upload.RequestStream.WriteAsync(
                new UpdateChunk { Data = ByteString.CopyFrom(Update, 4, 6) },
                TestContext.Current.CancellationToken
            );
            await upload.RequestStream.CompleteAsync();
        }
        catch (RpcException)
        {
            // The server rejected the upload early. The response has the reason.
        }
        return await upload;
    }
}
