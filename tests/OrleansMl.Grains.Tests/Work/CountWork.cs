using System.Text;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Documents;
using OrleansMl.Services.Work;

namespace OrleansMl.Grains.Tests.Work;

/// <summary>Counts, with a pause before each number, and writes down which attempt counted which.</summary>
internal sealed class CountWork(TimeProvider time) : IWork<CountWork.Ask, CountWork.Reached>
{
    public static void Register(IServiceCollection services) =>
        services.AddWork<CountWork>(
            "count",
            options =>
            {
                options.Slots = _ => 2;
                options.QueueLimit = 10;
            }
        );

    public async Task<Reached> RunAsync(WorkContext<Ask, Reached> work, CancellationToken stop)
    {
        var (ask, reached) = (work.Document, work.Checkpoint ?? new Reached([]));
        while (reached.Attempts.Count < ask.To)
        {
            await Task.Delay(TimeSpan.FromSeconds(ask.Pause), time, stop);
            reached = new Reached([.. reached.Attempts, work.Attempt]);
            await work.ReportAsync(reached.Attempts.Count, ask.To, "numbers", reached);
        }
        using var text = new MemoryStream(Encoding.UTF8.GetBytes($"Counted to {ask.To}.\n"));
        await work.StoreAsync("count.txt", text);
        return reached;
    }

    public sealed record Ask
    {
        [Key("The last number.")]
        [Range(1, 1_000)]
        public required int To { get; init; }

        [Key("Seconds before each number.")]
        [Range(0, 3_600)]
        public double Pause { get; init; } = 1;
    }

    public sealed record Reached(IReadOnlyList<int> Attempts);
}
