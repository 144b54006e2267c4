using System.Globalization;
using OrleansMl.Cli.Work;
using OrleansMl.Contracts.Labeling;

[assembly: ResultText<LabelingText, LabelingResult>("label")]
[assembly: ResultText<LabelingText, LabelingAnalysis>("label-analysis")]

namespace OrleansMl.Cli.Work;

/// <summary>Prints labelings, their analyses and their results.</summary>
internal sealed class LabelingText : IResultText<LabelingResult>, IResultText<LabelingAnalysis>
{
    private const int MaxNames = 8;

    public static void Show(CliSession session, LabelingSnapshot labeling)
    {
        session.Line(
            $"labeling {labeling.Name}@{labeling.Version} of {labeling.Dataset}; classes {OneLine(string.Join(", ", labeling.Classes))}"
        );
        if (labeling.Description.Length > 0)
            session.Line(OneLine(labeling.Description));

        session.Line(
            $"rows are identified by {Names(labeling.Key)}; labels go to column '{labeling.Label}' of {labeling.Output}"
        );
        if (labeling.Functions.Count > 0)
            session.Table(
                labeling.Functions,
                ("function", each => each.Name),
                ("version", each => each.Id),
                ("rule", each => OneLine(each.Text))
            );
    }

    public static void Show(CliSession session, LabelingAnalysis result)
    {
        session.Line(
            $"{result.Labeling} on {result.Dataset}: {TextFormat.Count(result.Rows)} rows, {Percent((double)result.CoveredRows / result.Rows)} with a vote, {TextFormat.Count(result.LabeledRows)} labeled by people"
        );
        if (result.Functions.Count > 0)
        {
            ShowComputed(session, result.Computed, result.Functions.Count);
            session.Table(
                result.Functions,
                ("function", each => each.Name),
                ("votes for", each => Names(each.Classes)),
                ("coverage", each => Percent(each.Coverage)),
                ("overlaps", each => Percent(each.Overlaps)),
                ("conflicts", each => Percent(each.Conflicts)),
                ("correct", each =>
                    each.Accuracy is null
                        ? ""
                        : $"{TextFormat.Count(each.Correct)} of {TextFormat.Count(each.Correct + each.Incorrect)}"
                ),
                ("accuracy (95% interval)", Accuracy)
            );
        }

        ShowExamples(session, result.Functions);
        ShowRemarks(session, result.Correlated, result.Notes);
    }

    public static void Show(CliSession session, LabelingResult result)
    {
        var others = result.Rows - result.HumanRows - result.FunctionRows;
        session.Line(
            $"{result.Dataset}: {TextFormat.Count(result.Rows)} rows from {result.Source}; {TextFormat.Count(result.HumanRows)} labeled by people, {TextFormat.Count(result.FunctionRows)} by the functions of {result.Labeling}{(others > 0 ? $", {TextFormat.Count(others)} without a vote" : "")}"
        );
        session.Line(
            $"column '{result.Label}': {OneLine(string.Join(", ", result.Classes.Select(each => $"{each.Key} {TextFormat.Count(each.Value)}")))}"
        );
        if (result.IsReused)
            session.Line("nothing has changed since this version was written");
        else if (result.Functions > 0)
            ShowComputed(session, result.Computed, result.Functions);

        if (result.LabelModel is { } model)
            session.Line($"label model: {model}. {result.Reason}");
        if (result.Scores.Count > 0)
            session.Table(
                result.Scores,
                ("label model", each => each.Model),
                ("accuracy", each => Percent(each.Accuracy)),
                ("log loss", each => TextFormat.Number(each.LogLoss))
            );

        ShowRemarks(session, result.Correlated, result.Notes);
    }

    public static string Names(IReadOnlyList<string> names) =>
        OneLine(string.Join(", ", names.Take(MaxNames)))
        + (names.Count > MaxNames ? $" and {names.Count - MaxNames} more" : "");

    /// <summary>Replaces control characters, with which a row's text could break lines or send commands to the terminal.</summary>
    public static string OneLine(string text) =>
        string.Concat(text.Select(each => char.IsControl(each) ? ' ' : each));

    private static void ShowComputed(
        CliSession session,
        IReadOnlyList<string> computed,
        int functions
    )
    {
        var cached = functions - computed.Count;
        if (computed.Count == 0)
            session.Line("all votes were cached");
        else if (cached == 0)
            session.Line("computed the votes of all functions");
        else
            session.Line(
                $"computed the votes of {Names(computed)}; the votes of the other {(cached == 1 ? "function" : $"{cached} functions")} were cached"
            );
    }

    private static void ShowExamples(CliSession session, IReadOnlyList<FunctionAnalysis> functions)
    {
        var examples = functions
            .SelectMany(function =>
                function.Examples.Select(example => (function.Name, Example: example))
            )
            .ToList();
        if (examples.Count == 0)
            return;

        session.Line("");
        session.Table(
            examples,
            ("function", each => each.Name),
            ("row", each => $"{each.Example.Row}"),
            ("vote", each => OneLine(each.Example.Vote)),
            ("remark", each => Remark(each.Example)),
            ("example", each => Values(each.Example.Values))
        );
    }

    private static void ShowRemarks(
        CliSession session,
        IReadOnlyList<CorrelatedFunctions> correlated,
        IReadOnlyList<string> notes
    )
    {
        if (correlated.Count > 0)
            session.Line(
                $"correlated functions: {Names([.. correlated.Select(pair => $"{pair.First} and {pair.Second} ({pair.Correlation:0.00})")])}"
            );

        foreach (var note in notes)
            session.Line($"note: {OneLine(note)}");
    }

    private static string Remark(VoteExample example) =>
        example switch
        {
            { Label: { } label } when label != example.Vote => $"wrong: labeled {OneLine(label)}",
            { IsConflict: true } => "conflict",
            { Label: not null } => "correct",
            _ => "",
        };

    private static string Values(IReadOnlyDictionary<string, string?> values) =>
        OneLine(
            values.Count == 1
                ? values.Values.First() ?? ""
                : string.Join("; ", values.Select(each => $"{each.Key}: {each.Value}"))
        );

    private static string Accuracy(FunctionAnalysis function) =>
        function is { Accuracy: { } accuracy, AccuracyInterval: { } interval }
            ? $"{Percent(accuracy)} ({Percent(interval.Low)} to {Percent(interval.High)})"
            : "";

    private static string Percent(double fraction) =>
        fraction is > 0 and < 0.0005
            ? "<0.1%"
            : (fraction * 100).ToString("0.0", CultureInfo.InvariantCulture) + "%";
}
