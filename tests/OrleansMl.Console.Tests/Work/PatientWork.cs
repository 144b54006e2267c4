using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Work;
using OrleansMl.Services.Work;

namespace OrleansMl.Console.Tests.Work;

/// <summary>Processes the first rows immediately, and the rest from its checkpoint after being stopped and resumed.</summary>
internal sealed class PatientWork : IWork<PatientWork.Ask, PatientWork.Reached>
{
    public const string Kind = "patient";

    public async Task<Reached> RunAsync(WorkContext<Ask, Reached> work, CancellationToken stop)
    {
        var all = work.Document.Rows;
        if (work.Checkpoint is null)
        {
            await work.ReportAsync(all / 4, all, "rows", new Reached(all / 4));
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, stop);
        }
        await work.ReportAsync(all, all, "rows");
        return new Reached(all);
    }

    internal sealed record Ask
    {
        [Key("What is done.")]
        [Range(4, 1_000_000)]
        public required int Rows { get; init; }
    }

    internal sealed record Reached(int Rows);
}
