using OrleansMl.Contracts.Erasure;

namespace OrleansMl.Cli.Erasure;

/// <summary>Prints receipts.</summary>
internal static class ErasureText
{
    public static void Show(CliSession session, ErasureReceipt receipt)
    {
        var scope = receipt.Project is { } project ? $"project {project}" : "all projects";
        session.Line(
            $"erasure {receipt.Id} by {string.Join(", ", receipt.Columns)} in {scope}, requested by {receipt.RequestedBy} at {receipt.RequestedAt:u}"
        );
        if (receipt.FinishedAt is null)
        {
            session.Line($"not finished; see: oml task show {receipt.Id}");
            return;
        }

        Section(
            receipt.IsDryRun ? "would erase" : "erased",
            receipt.Erased.Select(Describe).DefaultIfEmpty("nothing")
        );
        Section(
            "affected models",
            receipt.Models.SelectMany(model =>
                model.Notes.Select(note => $"  {note}").Prepend(Describe(model))
            )
        );
        Section("remaining", receipt.Remaining.Select(Describe));
        Section("out of reach", receipt.OutOfReach);
        session.Line(Conclude(receipt));

        void Section(string title, IEnumerable<string> lines)
        {
            foreach (var (index, line) in lines.Index())
            {
                if (index == 0)
                    session.Line($"{title}:");
                session.Line($"  {line}");
            }
        }
    }

    private static string Describe(ErasurePlace place) =>
        $"{place.Kind} {place.Name}: {place.Detail}";

    private static string Describe(AffectedModel model) =>
        $"{model.Version} {model.Reason}; {(model.Replacement is { } replacement ? $"retrained as {replacement}; " : "")}{(model.IsDeleted ? "deleted" : "still stored")}";

    private static string Conclude(ErasureReceipt receipt) =>
        receipt switch
        {
            { IsDryRun: true } => "dry run: nothing was changed",
            { IsComplete: true } => "complete: a final search found nothing",
            _ when receipt.Models.Any(model => !model.IsDeleted) =>
                $"incomplete: to replace the models, run: oml erasure apply {receipt.Id} --retrain --delete-models",
            _ when receipt.Remaining.All(place => place.Kind is "silo") =>
                $"incomplete until the stopped silos return; then see: oml erasure show {receipt.Id}",
            _ =>
                $"incomplete: resolve what remains, or name what is not the person's with --unrelated, and run: oml erasure apply {receipt.Id}",
        };
}
