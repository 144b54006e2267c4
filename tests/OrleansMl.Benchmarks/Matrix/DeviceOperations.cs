using System.Buffers.Text;
using System.Security.Cryptography;
using Grpc.Core;
using Grpc.Net.Client;
using OrleansMl.Benchmarks.Federated;
using OrleansMl.Gateway.Federated.Grpc.Protocol;

namespace OrleansMl.Benchmarks.Matrix;

/// <summary>Devices. Their state is the number of registered ones.</summary>
internal static class DeviceOperations
{
    private const int RowsPerDevice = 30;
    private const int Cohort = 10;

    public static async Task<Operation[]> CreateAsync(MatrixSilo silo)
    {
        await RoundsBench.TrainStartAsync(
            silo.Client,
            Directory.CreateDirectory(silo.NewPath("data")).FullName,
            CancellationToken.None
        );
        var fleet = silo.Own(new BenchDevices(silo.Url));
        await fleet.GrowAsync(Math.Max(Cohort, silo.State / RowsPerDevice), CancellationToken.None);

        var grpc = new DeviceService.DeviceServiceClient(
            silo.Own(GrpcChannel.ForAddress(silo.GrpcUrl))
        );
        var device = await grpc.RegisterAsync(
            new() { Secret = Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(32)) }
        );
        Metadata token = new() { { "authorization", $"Bearer {device.Token}" } };
        return
        [
            new(
                "check in",
                Operation.One,
                [
                    Way.Of(Callers.Grpc, _ => grpc.CheckInAsync(new(), token).ResponseAsync),
                    silo.Callers.Send(
                        HttpMethod.Post,
                        "fl/v1/check-in",
                        _ => new { protocol = 1 },
                        device.Token
                    ),
                ]
            ),
            new(
                "a job of five rounds with uploads",
                [Cohort],
                [Way.Of(Callers.Http, _ => RunJobAsync())]
            )
            {
                IsSingleCall = true,
            },
        ];

        async Task RunJobAsync()
        {
            using var done = new CancellationTokenSource();
            var work = fleet.Work(Cohort, done.Token);
            await RoundsBench.RunJobAsync(
                silo.Client,
                silo.NewName("job"),
                Cohort,
                rounds: 5,
                done.Token
            );
            await done.CancelAsync();
            await work;
        }
    }
}
