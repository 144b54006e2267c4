using System.CommandLine;
using System.CommandLine.Parsing;
using OrleansMl.Cli.Code;
using OrleansMl.Contracts.Serving.Retraining;

namespace OrleansMl.Cli.Models;

/// <summary>The options of <c>oml model retrain --continuous</c>. An empty string removes a setting.</summary>
internal sealed class RetrainSettings(Command command)
{
    private readonly Option<string?> _key = command.Option<string?>(
        "--key COLUMN",
        "A column of the requests by whose value outcomes can be reported, such as an order number."
    );
    private readonly Option<string?> _keep = command.Option<string?>(
        "--keep COLUMNS",
        "Further columns of the requests to store, separated by commas. Name a person's key, so that an erasure finds the rows."
    );
    private readonly Option<string?> _wait = command.Option<string?>(
        "--wait DURATION",
        "How long a prediction waits for its outcome, such as 12h or 30d. Default: 60d."
    );
    private readonly Option<string?> _default = command.Option<string?>(
        "--default-outcome VALUE",
        "The class or number that applies if no outcome has arrived after --wait. No row is learned earlier."
    );
    private readonly Option<int?> _minOutcomes = command.Option<int?>(
        "--min-outcomes N",
        "How many new outcomes start a cycle. Default: a twentieth of the rows, from 50 to 5,000."
    );
    private readonly Option<string?> _durable = AddDurable(command);

    /// <summary>Returns the name of an option that the command line has, or null.</summary>
    public string? FindGiven(CommandResult result) =>
        new Option[] { _key, _keep, _wait, _default, _minOutcomes, _durable }
            .FirstOrDefault(option => result.GetResult(option) is { Implicit: false })
            ?.Name;

    public RetrainingPolicy Apply(CliSession session, RetrainingPolicy current) =>
        current with
        {
            Key = Choose(session.Get(_key), current.Key),
            Keep = session
                .Get(_keep)
                ?.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
                ?? current.Keep,
            WaitSeconds = session.Get(_wait) switch
            {
                null => current.WaitSeconds,
                "" => null,
                var text => (int)
                    Math.Min(
                        CodeRunArguments.ReadDuration(text, _wait.Name).TotalSeconds,
                        int.MaxValue
                    ),
            },
            DefaultOutcome = Choose(session.Get(_default), current.DefaultOutcome),
            MinOutcomes = session.Get(_minOutcomes) ?? current.MinOutcomes,
            Durable = session.Get(_durable) switch
            {
                null => current.Durable,
                "" => null,
                var text => bool.Parse(text),
            },
        };

    private static Option<string?> AddDurable(Command command)
    {
        var option = command.Option<string?>(
            "--durable",
            "By default, a prediction is stored before its response unless the database is down. 'true' fails the request then, 'false' never waits, and '' restores the default."
        );
        option.Arity = ArgumentArity.ZeroOrOne;
        option.CustomParser = result =>
        {
            var text = result.Tokens is [var token] ? token.Value : bool.TrueString;
            if (text is not "" && !bool.TryParse(text, out _))
                result.AddError(
                    $"--durable: expected true, false or an empty string, got '{text}'."
                );
            return text;
        };
        return option;
    }

    private static string? Choose(string? given, string? current) =>
        given is "" ? null : given ?? current;
}
