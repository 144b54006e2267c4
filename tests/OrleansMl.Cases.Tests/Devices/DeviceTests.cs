using OrleansMl.Client.Federated;
using OrleansMl.Contracts;
using OrleansMl.Devices;

namespace OrleansMl.Cases.Tests.Devices;

public sealed class DeviceTests(CasesSilo silo) : DeviceCases(silo)
{
    private static readonly DeviceOptions Waiting = new()
    {
        LongPollTimeout = TimeSpan.FromSeconds(1),
    };

    private static readonly Example[] Visits =
    [
        .. Enumerable
            .Range(0, 60)
            .Select(i => new Example
            {
                ["minutes"] = i % 11 == 5 ? null : i + 0.5,
                ["city"] = i % 2 == 0 ? "Köln" : "Oslo",
                ["day"] = $"2025-03-{10 + (i % 19)}",
                ["bought"] = i % 2 == 0,
            }),
    ];

    private static Task? _start;

    [Fact]
    public async Task A_device_that_restarts_after_every_message_finishes_its_secure_round()
    {
        await StartAsync(
            "visits-secure",
            size: 3,
            more: "secure: { enabled: true, step_seconds: 120 }"
        );
        using var first = Open("visits-secure", "first", Waiting);
        using var second = Open("visits-secure", "second", Waiting);
        (first.Examples, second.Examples) = (Visits[..20], Visits[20..40]);
        var others = Task.WhenAll(first.RunAsync(null, Token), second.RunAsync(null, Token));
        using var network = new BreakingNetwork();
        var options = Waiting with { MessageHandler = network };

        List<RoundOutcome> outcomes = [];
        while (outcomes is not [.., { Ended: true }] && !others.IsFaulted)
        {
            using var restarted = Open("visits-secure", "third", options);
            // Once it has trained, the round must finish from the folder alone.
            restarted.Examples =
                network.Lost.Count == 0 || outcomes.Exists(outcome => outcome.Accepted)
                    ? Visits[40..]
                    : [];
            network.IsOffline = false;
            outcomes.Add(await restarted.TakePartAsync(Token));
        }
        await others;

        Assert.Equal(1, Assert.Single(outcomes, outcome => outcome.Accepted).Round);
        Assert.Equal(["keys", "shares", "update"], network.Lost.Take(3));
        Assert.InRange(network.ResumedDownloads, 5, 7);

        network.IsOffline = true;
        using var offline = Open("visits-secure", "third", options);
        Example visit = new()
        {
            ["minutes"] = null,
            ["city"] = "Köln",
            ["day"] = "2025-03-12",
        };
        await AssertServedAlikeAsync(
            "visits-secure",
            visit,
            (await offline.PredictAsync([visit], Token))[0]
        );
    }

    [Fact]
    public async Task Personal_weights_decide_a_devices_predictions()
    {
        await StartAsync(
            "visits-personal",
            size: 2,
            model: "personal: ['heads.*']",
            work: "epochs: 20"
        );
        bool[] habits = [false, true];

        await Task.WhenAll(
            habits.Select(async habit =>
            {
                using var device = Open("visits-personal", $"{habit}", Waiting);
                device.Examples = [.. Visits.Where(visit => Equals(visit["bought"], habit))];
                await device.RunAsync(null, Token);
            })
        );

        using var never = Open("visits-personal", "False");
        using var always = Open("visits-personal", "True");
        Assert.NotEqual(
            $"{(await never.PredictAsync([Visits[0]], Token))[0]}",
            $"{(await always.PredictAsync([Visits[0]], Token))[0]}"
        );
    }

    [Fact]
    public async Task A_device_declines_pauses_and_stops_as_its_app_says()
    {
        await StartAsync("visits-long", size: 3, work: "steps: 1000000");
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var checks = 0;

        Assert.Contains("memory", (await TakePartAsync(new() { MemoryBytes = 1 })).Reason);
        Assert.Contains("Mul", (await TakePartAsync(new() { Operators = ["Add"] })).Reason);
        Assert.Empty(Directory.GetFiles(Path.Combine(Silo.Scratch("visits-long-phone"), "files")));

        var wrong = await Assert.ThrowsAsync<InvalidInputException>(() =>
            TakePartAsync(new(), [Visits[0], new() { ["minutes"] = "ten" }])
        );
        Assert.Equal(
            "Example 1, column 'minutes': expected a finite number, got the string 'ten'.",
            wrong.Message
        );

        var patient = new DeviceOptions { LongPollTimeout = TimeSpan.FromMinutes(1) };
        var paused = await TakePartAsync(patient with { MayTrain = () => ++checks < 50 });
        Assert.Equal(
            (false, "The app does not allow training now."),
            (paused.Accepted, paused.Reason)
        );

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() =>
            TakePartAsync(patient with { MayTrain = CancelBeforeARun })
        );
        Assert.Equal(100, checks);
        (await Silo.Oml("fl", "cancel", "visits-long")).Done();

        bool CancelBeforeARun()
        {
            if (++checks == 100)
                stop.Cancel();
            return true;
        }

        async Task<RoundOutcome> TakePartAsync(DeviceOptions options, Example[]? examples = null)
        {
            using var device = Open("visits-long", "phone", options);
            device.Examples = examples ?? Visits;
            return await device.TakePartAsync(stop.Token);
        }
    }

    private async Task StartAsync(
        string job,
        int size,
        string model = "",
        string work = "epochs: 2",
        string more = ""
    )
    {
        await (_start ??= TrainStartAsync());
        await SubmitAsync(
            $$"""
            name: {{job}}
            model: { start: device-visits, register_as: {{job}}, graph: true, {{model}} }
            cohort: { size: {{size}}, quorum: {{size}}, overprovision: 1, deadline_seconds: 900 }
            work: { {{work}}, batch: 8, learning_rate: 0.1 }
            stop: { rounds: 1 }
            {{more}}
            """
        );
    }

    private async Task TrainStartAsync()
    {
        await ImportAsync(
            "device-visits",
            ["minutes,city,day,bought", .. Visits.Select(visit => string.Join(',', visit.Values))]
        );
        var config = await WriteAsync(
            "device-visits.yaml",
            """
            model: device-visits
            dataset: device-visits
            input_features: [{ name: minutes, type: number }, { name: city, type: category }, { name: day, type: date }]
            output_features: [{ name: bought, type: binary }]
            combiner: { type: concat, hidden: [8] }
            trainer: { max_steps: 1 }
            """
        );
        (await Silo.Oml("train", config, "--follow")).Done();
    }
}
