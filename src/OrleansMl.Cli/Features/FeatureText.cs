using OrleansMl.Contracts.Features;
using OrleansMl.Core.Operations;

namespace OrleansMl.Cli.Features;

internal static class FeatureText
{
    private const int MaxListed = 6;

    public static void Show(CliSession session, FeatureViewSnapshot view)
    {
        session.Line(
            $"{view.Name}@{view.Version}: source {view.Source}, keys: {(view.Keys.Count == 0 ? "none (computed from each row)" : string.Join(", ", view.Keys))}"
        );
        if (view.Description.Length > 0)
            session.Line(view.Description);
        session.Line(
            $"owner {view.Owner}, saved {TextFormat.Time(view.SavedAt)} by {view.SavedBy}"
        );
        session.Table(
            ["feature", "kind", ""],
            view.Features.Select(
                IReadOnlyList<string> (feature) =>
                    [feature.Name, feature.Kind.ToString().ToLowerInvariant(), feature.Text]
            )
        );
        if (view.Published is not { } published)
        {
            session.Line(
                view.Of is null
                    ? "the view is being published and will be available for serving shortly"
                    : "the view is computed on demand"
            );
            return;
        }
        var newest = published.Newest is null
            ? ""
            : $", newest event {TextFormat.Time(published.Newest)}";
        if (published.Dataset.Length > 0)
            session.Line(
                $"served from {published.Dataset}: {Plurals.Count(published.Keys, "key")}, {Plurals.Count(published.Rows, "row")}{newest}; snapshot {published.Snapshot}"
            );
        foreach (var note in published.Notes ?? [])
            session.Line($"note: {note.Text}");
        if (view.GetSourceTopic() is not null)
            session.Line(
                $"counts and notes exclude events received since this snapshot; to update them, run 'oml feature-view publish {view.Name}'"
            );
        if (published.StaleSince is { } since)
            session.Line($"stale since {TextFormat.Time(since)}: no new data has arrived");
        if (published.Error is { } error)
            session.Line($"newer data could not be published: {error}");
    }

    public static string Names(IReadOnlyList<string> features) =>
        string.Join(", ", features.Take(MaxListed))
        + (features.Count > MaxListed ? $" and {features.Count - MaxListed} more" : "");
}
