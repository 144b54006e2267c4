using System.Buffers.Text;
using System.Globalization;
using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Text;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Benchmarks.Serving;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;

namespace OrleansMl.Benchmarks.Federated;

/// <summary>Measures check-in throughput. Check-ins dominate a large fleet's traffic, since few devices are selected.</summary>
internal static class CheckInBench
{
    private const int Callers = 64;
    private const double Goal = 10_000;

    public static async Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        await using var silo = await BenchSilo.StartAsync(["gateway", "serve"], cancellationToken);
        var request = await PrepareAsync(silo.Url, cancellationToken);
        var rounds = new List<ServingFigures>();
        // The first round is a JIT warm-up.
        for (var round = -1; round < options.Rounds; round++)
        {
            var figures = await ServingBench.LoadAsync(
                [silo.Url],
                [silo.ProcessId],
                Callers,
                request,
                silo.Folder,
                cancellationToken,
                scale: options.Scale
            );
            await Console.Error.WriteLineAsync(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"check-ins: {figures.PerSecond:0}/s, {figures.Processor:0.0} µs CPU, p50 {figures.Median:0} µs"
                ),
                CancellationToken.None
            );
            if (round >= 0)
                rounds.Add(figures);
        }
        double[] perSecond = [.. rounds.Select(figures => figures.PerSecond)];
        return new BenchReport(
            BenchReport.DescribeMachine(),
            [
                new BenchRow(
                    $"check-ins, {Callers} connections",
                    "1/s",
                    BenchRow.Median(perSecond),
                    null,
                    null,
                    string.Create(CultureInfo.InvariantCulture, $"≥ {Goal:0}"),
                    BenchRow.Median(perSecond) >= Goal
                )
                {
                    OursSpread = [perSecond.Min(), perSecond.Max()],
                    Rounds = perSecond.Length,
                    Note = string.Create(
                        CultureInfo.InvariantCulture,
                        $"{BenchRow.Median([.. rounds.Select(f => f.Processor)]):0.0} µs of the silo's processor time each; the load generator runs on the same machine"
                    ),
                },
            ]
        );
    }

    /// <summary>Registers a device and returns its raw check-in request.</summary>
    public static async Task<byte[]> PrepareAsync(Uri url, CancellationToken cancellationToken)
    {
        using var http = new HttpClient { BaseAddress = url };
        using var answer = await http.PostAsJsonAsync(
            "/fl/v1/devices",
            new DeviceRegistration
            {
                Secret = Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(32)),
            },
            ContractsJson.Options,
            cancellationToken
        );
        if (!answer.IsSuccessStatusCode)
            throw new InvalidOperationException(
                $"The silo registers no device: {await answer.Content.ReadAsStringAsync(cancellationToken)}"
            );
        var device = await answer.Content.ReadFromJsonAsync<DeviceRegistered>(
            ContractsJson.Options,
            cancellationToken
        );
        const string body = """{"protocol":1,"capabilities":["int8"]}""";
        return Encoding.ASCII.GetBytes(
            $"POST /fl/v1/check-in HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer {device!.Token}\r\nContent-Type: application/json\r\nContent-Length: {body.Length}\r\n\r\n{body}"
        );
    }
}
