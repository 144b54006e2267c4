using System.Text.Json;
using OrleansMl.Contracts.Serving.Events;

namespace OrleansMl.Benchmarks.Events;

/// <summary>A way to publish: callers that each wait for a response before their next request.</summary>
/// <param name="Name">The value of <c>--only</c>, and the topic.</param>
/// <param name="Requests">Per round. The baseline gets fewer, so that its rounds take about as long.</param>
/// <param name="Goal">The least ratio of our rate to the baseline's.</param>
internal sealed record EventLoad(
    string Name,
    string Title,
    int Callers,
    int BatchSize,
    int Requests,
    int Goal
)
{
    public const int Inputs = 10;
    private const int Keys = 1_000;

    public static EventLoad Batches { get; } = new("batches", "Batches of 1,000", 4, 1_000, 48, 8);

    public static EventLoad Singles { get; } =
        new("singles", "Single events, 64 callers", 64, 1, 8_000, 20);

    public static EventLoad Learning { get; } =
        new("learn", "LearnAsync, 64 callers", 64, 1, 4_000, 10);

    public static EventLoad Lone { get; } = new("lone", "Single events, one caller", 1, 1, 100, 1);

    /// <summary>Events of about 135 bytes, without IDs: the client adds them.</summary>
    public static EventRequest[] Samples { get; } = Generate();

    /// <summary>Sends requests, each with its caller's number and its events.</summary>
    public Task RunAsync(int requests, Func<int, IReadOnlyList<EventRequest>, Task> send)
    {
        var sent = 0;
        return Task.WhenAll(Enumerable.Range(0, Callers).Select(CallAsync));

        async Task CallAsync(int caller)
        {
            while (Interlocked.Increment(ref sent) is var request && request <= requests)
            {
                var first = request * BatchSize % Samples.Length;
                await send(caller, Samples[first..(first + BatchSize)]);
            }
        }
    }

    private static EventRequest[] Generate()
    {
        var random = new Random(1);
        var events = new EventRequest[5 * Keys];
        for (var i = 0; i < events.Length; i++)
        {
            var row = Enumerable
                .Range(0, Inputs)
                .ToDictionary(input => $"x{input}", _ => Math.Round(random.NextDouble() - 0.5, 3));
            row["y"] = Math.Round(row.Values.Sum() + random.NextDouble(), 3);
            row["key"] = random.Next(Keys);
            events[i] = new()
            {
                Key = $"{row["key"]}",
                Data = JsonSerializer.SerializeToElement(row),
            };
        }
        return events;
    }
}
