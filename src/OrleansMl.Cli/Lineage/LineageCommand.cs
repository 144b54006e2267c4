using System.CommandLine;
using OrleansMl.Contracts.Lineage;

namespace OrleansMl.Cli.Lineage;

internal static class LineageCommand
{
    public static Command Build() =>
        new Command("lineage", "Trace where models and data came from, and what uses them.")
        {
            Show(),
        }.Examples("oml lineage show fashion@7");

    private static Command Show()
    {
        var command = new Command(
            "show",
            "Show the lineage of a model or dataset version: its sources, or what was derived from it."
        );
        var resource = command.Argument<string[]>(
            "RESOURCE",
            "MODEL@VERSION, or a kind and a name: 'dataset NAME@VERSION', 'feature-view NAME', 'labeling NAME', 'function LABELING:FUNCTION@VERSION' or 'task ID'.",
            arity: new ArgumentArity(1, 2)
        );
        var from = command.Option<bool>(
            "--from",
            "Show what was derived from the given item. Without this option, the command shows the item's upstream sources."
        );
        command.Examples(
            "oml lineage show fashion@7",
            "oml lineage show dataset fashion@3",
            "oml lineage show --from dataset fashion@3"
        );
        return command.Runs(async session =>
        {
            var words = session.Get(resource);
            var forwards = session.Get(from);
            var lineage = await session.Client.LineageAsync(
                words.Length == 1 ? "model" : RouteKind(words[0]),
                words[^1],
                forwards,
                session.Stopping
            );
            session.Result(lineage, () =>
            {
                Show(session, lineage, lineage.Thing, forwards, "", []);
                if (lineage.More)
                    session.Line(
                        $"the lineage is truncated: only {lineage.Steps.Count} steps are shown"
                    );
            });
        });
    }

    private static string RouteKind(string noun) =>
        noun switch
        {
            "dataset" => "data",
            "feature-view" => "feature",
            "task" => "work",
            _ => noun,
        };

    private static void Show(
        CliSession session,
        LineageSnapshot lineage,
        string resource,
        bool forwards,
        string indent,
        HashSet<string> shown
    )
    {
        var made = lineage.Steps.FirstOrDefault(step => step.Made == resource);
        session.Line($"{indent}{resource}{(made is null ? "" : $"  {DescribeStep(made)}")}");
        // Do not expand a node that was already printed in full.
        if (!shown.Add(resource))
            return;
        var next = forwards
            ? lineage.Steps.Where(step => step.Inputs.Contains(resource)).Select(step => step.Made)
            : made?.Inputs ?? [];
        foreach (var other in next)
            Show(session, lineage, other, forwards, indent + "  ", shown);
    }

    private static string DescribeStep(Derivation step) =>
        $"{step.Operation}{(step.Text.Length > 0 ? $" of {step.Text}" : "")}{(step.By.Length > 0 ? $" by {step.By}" : "")}, {TextFormat.Time(step.At)}{(step.DeletedAt is null ? "" : $" (deleted {TextFormat.Time(step.DeletedAt)})")}";
}
