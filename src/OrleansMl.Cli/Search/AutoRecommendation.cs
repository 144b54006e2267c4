using System.CommandLine;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Search;

namespace OrleansMl.Cli.Search;

/// <summary>The options of <c>oml auto</c> that train a recommender, which has no settings to search.</summary>
internal sealed class AutoRecommendation
{
    private readonly Option<string?> _user;
    private readonly Option<string?> _topic;

    /// <summary>Adds the options to a command.</summary>
    /// <param name="otherOptions">The options that apply only to other models.</param>
    public AutoRecommendation(
        Command command,
        Option<string[]> targets,
        IReadOnlyList<Option> otherOptions
    )
    {
        _user = command.Option<string?>(
            "--user COLUMN",
            "Recommend the target's values to the users or sessions in this column. --time orders their events."
        );
        _topic = command.Option<string?>(
            "--topic NAME",
            "For a recommender: the topic with new events, which count in the user's next request."
        );
        command.Validates(result =>
        {
            if (result.GetResult(_user) is null)
            {
                if (result.GetResult(_topic) is not null)
                    result.AddError("--topic describes a recommender; add --user.");
            }
            else if (result.GetValue(targets) is not [_])
                result.AddError("A recommender needs exactly one --target, the item column.");
            else if (
                otherOptions.FirstOrDefault(option =>
                    result.GetResult(option) is { Implicit: false }
                ) is
                { } other
            )
                result.AddError(
                    $"{other.Name} does not apply to a recommender; remove it, or remove --user."
                );
        });
    }

    public bool IsRequested(CliSession session) => session.Get(_user) is not null;

    /// <summary>Returns the training that the options describe, or null if they ask for another model.</summary>
    public AutoTraining? Read(
        CliSession session,
        DatasetManifest dataset,
        string item,
        string? time,
        string? model
    ) =>
        session.Get(_user) is { } user
            ? new(
                RecommendationTemplate.Write(dataset, item, user, time, session.Get(_topic), model),
                "a recommender, which has no settings to search",
                name => $"Get a user's recommendations with: oml recommend {name} --user ID"
            )
            : null;
}
