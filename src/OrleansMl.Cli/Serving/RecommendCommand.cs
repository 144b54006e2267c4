using System.CommandLine;
using System.Globalization;
using OrleansMl.Cli.Models;
using OrleansMl.Contracts.Serving.Recommendations;

namespace OrleansMl.Cli.Serving;

internal static class RecommendCommand
{
    public static Command Build()
    {
        var command = new Command(
            "recommend",
            "Recommend items for a user or a history, or list similar items."
        );
        var model = command.Argument<string>("MODEL", "The model, as name or name@reference.");
        var user = command.Option<string?>("--user ID", "The user whose stored events count.");
        var history = command.Option<string[]>(
            "--history ITEM",
            "An item that was just taken. Repeat the option, with the newest item last."
        );
        var similar = command.Option<string?>(
            "--similar-to ITEM",
            "List the items that users take with or after this one."
        );
        var top = command.Option<int?>(
            "--top N",
            "The number of items. Default: 10, or all candidates."
        );
        var exclude = command.Option<string[]>(
            "--exclude ITEM",
            "An item to leave out. You can repeat this option."
        );
        var candidates = command.Option<string[]>(
            "--candidate ITEM",
            "Choose only among these items. You can repeat this option."
        );
        var repeats = command.Option<bool?>(
            "--repeats",
            "Whether the user's own items may be listed: true or false. Default: as the model was trained."
        );
        command.Examples(
            "oml recommend shop --user u7 --top 5",
            "oml recommend shop --history a1 --history a2",
            "oml recommend shop --similar-to a1"
        );
        command.Validates(result =>
        {
            if (
                result.GetValue(similar) is not null
                && (
                    result.GetValue(user) is not null
                    || result.GetValue(history) is [_, ..]
                    || result.GetValue(repeats) is not null
                )
            )
                result.AddError(
                    "--similar-to cannot be combined with --user, --history or --repeats."
                );
        });

        return command.Runs(async session =>
        {
            var (name, reference) = await ModelReference.ParseAsync(session, session.Get(model));
            var items = session.Get(similar) is { } item ? [item] : session.Get(history) ?? [];
            var request = new RecommendationRequest
            {
                User = session.Get(user),
                History = [.. items.Select(id => new ItemEvent { Item = id })],
                Top = session.Get(top),
                Exclude = session.Get(exclude) is [_, ..] excluded ? excluded : null,
                Candidates = session.Get(candidates) is [_, ..] only ? only : null,
                Repeats = session.Get(similar) is null ? session.Get(repeats) : false,
            };

            var response = await session
                .Client.Model(name, reference)
                .RecommendAsync(request, session.Stopping);
            session.Result(response, () => Show(session, response));
        });
    }

    private static void Show(CliSession session, RecommendationResponse response)
    {
        session.Table(
            response.Items,
            ("item", each => each.Item),
            ("score", each => each.Score.ToString("F3", CultureInfo.InvariantCulture))
        );
        var basis = response.Personalized
            ? $"from {response.Events:N0} event{(response.Events == 1 ? "" : "s")}"
            : "not personalized";
        session.Line($"{response.Model}@{response.Version}, {basis}");
        if (response.PredictionId is { } id)
            session.Line($"prediction {id}");
    }
}
