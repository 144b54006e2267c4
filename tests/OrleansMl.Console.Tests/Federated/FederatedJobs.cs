using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text.Json;
using OrleansMl.Client.Federated;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Contracts.Federated;

namespace OrleansMl.Console.Tests.Federated;

/// <summary>Creates two-device federated jobs, and their devices, on the authenticated silo.</summary>
internal static class FederatedJobs
{
    /// <summary>Devices per round.</summary>
    public const int Devices = 2;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Submits a job that starts from the trained model. Idempotent.</summary>
    public static Task<FederatedJobSnapshot> SubmitAsync(
        ConsoleWorld world,
        string job,
        int rounds,
        int clusters = 1
    ) =>
        world.Client.Federated.SubmitAsync(
            $$"""
            name: {{job}}
            model: { start: {{ConsoleWorld.Model}}@1, register_as: {{job}}, clusters: {{clusters}} }
            cohort: { size: {{Devices}}, quorum: {{Devices}}, overprovision: 1, deadline_seconds: 600 }
            work: { epochs: 5, batch: 16, learning_rate: 0.3 }
            evaluation: { dataset: {{ConsoleWorld.Model}}@1, split: train, devices_every: 1 }
            secure: { enabled: false }
            stop: { rounds: {{rounds}} }
            seed: 1
            """,
            Token
        );

    public static async Task<FederatedJobSnapshot> EndAsync(ConsoleWorld world, string job)
    {
        var found = await world.Client.Federated.GetAsync(job, Token);
        while (found.EndedAt is null)
            found = await world.Client.Federated.WaitAsync(job, found.Revision, Token);
        return found;
    }

    /// <summary>A job of two rounds that is over.</summary>
    public static async Task<string> EndedAsync(ConsoleWorld world)
    {
        const string Job = "two-rounds";
        if ((await SubmitAsync(world, Job, rounds: 2)).EndedAt is not null)
            return Job;
        var devices = await OpenDevicesAsync(world, Job);
        await TakePartAsync(devices);
        await TakePartAsync(devices);
        await EndAsync(world, Job);
        return Job;
    }

    /// <summary>A token with which devices register.</summary>
    public static async Task<string> EnrolAsync(ConsoleWorld world)
    {
        using var http = new HttpClient { BaseAddress = new Uri(world.Silo.Url) };
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue(
            "Bearer",
            ConsoleWorld.Key
        );
        using var answer = await http.PostAsJsonAsync(
            "/api/v1/federated/enrolments",
            new Dictionary<string, string>(),
            Token
        );
        answer.EnsureSuccessStatusCode();
        return (await answer.Content.ReadFromJsonAsync<JsonElement>(Token))
            .GetProperty("token")
            .GetString()!;
    }

    /// <summary>As many devices as a round needs.</summary>
    public static async Task<IReadOnlyList<DeviceSession>> OpenDevicesAsync(
        ConsoleWorld world,
        string job
    )
    {
        var enrolment = await EnrolAsync(world);
        return await Task.WhenAll(
            Enumerable
                .Range(0, Devices)
                .Select(_ =>
                    world.Client.Federated.OpenDeviceAsync(
                        new DeviceSessionOptions
                        {
                            Job = job,
                            EnrolmentToken = enrolment,
                            LongPollTimeout = Patience,
                        },
                        Token
                    )
                )
        );
    }

    /// <summary>Has devices do their part in the next round.</summary>
    public static async Task TakePartAsync(IReadOnlyList<DeviceSession> devices)
    {
        var outcomes = await Task.WhenAll(
            devices.Select(device =>
                device.TakePartAsync(
                    (task, _) =>
                    {
                        task.Weights.Values[0] += 0.01f;
                        return Task.FromResult(
                            new LocalUpdate
                            {
                                Examples = 1,
                                Steps = 1,
                                Metrics = new Dictionary<string, double> { ["accuracy"] = 0.5 },
                            }
                        );
                    },
                    Token
                )
            )
        );
        Assert.All(outcomes, outcome => Assert.True(outcome.Accepted, outcome.Reason));
    }
}
