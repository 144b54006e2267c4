using System.Text;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Documents;
using OrleansMl.Services.Work;

namespace OrleansMl.Grains.Tests.Work;

/// <summary>Counts up to a limit, and records which attempt counted each number.</summary>
internal sealed class CountWork(TimeProvider time) : IWork<CountWork.Request, CountWork.Progress>
{
    public static void Register(IServiceCollection services) =>
        services.AddWork<CountWork>("count", options =>
        {
            options.Slots = _ => 2;
            options.QueueLimit = 10;
        });

    public async Task<Progress> RunAsync(
        WorkContext<Request, Progress> work,
        CancellationToken stop
    )
    {
        var request = work.Document;
        var progress = work.Checkpoint ?? new Progress([]);
        while (progress.Attempts.Count < request.To)
        {
            await Task.Delay(TimeSpan.FromSeconds(request.Pause), time, stop);
            progress = new Progress([.. progress.Attempts, work.Attempt]);
            await work.ReportAsync(progress.Attempts.Count, request.To, "numbers", progress);
        }
        using var text = new MemoryStream(Encoding.UTF8.GetBytes($"Counted to {request.To}.\n"));
        await work.StoreAsync("count.txt", text);
        return progress;
    }

    public sealed record Request
    {
        [Key("The number to count to.")]
        [Range(1, 1_000)]
        public required int To { get; init; }

        [Key("The delay before each number, in seconds.")]
        [Range(0, 3_600)]
        public double Pause { get; init; } = 1;
    }

    public sealed record Progress(IReadOnlyList<int> Attempts);
}
