using System.CommandLine;
using OrleansMl.Contracts;

namespace OrleansMl.Cli.Federated;

internal static class EnrolCommand
{
    private const double MaxDays = 365;

    public static Command Build()
    {
        var command = new Command(
            "enrol",
            "Create an enrolment token, with which new devices can register."
        );
        var days = command.Option(
            "--days",
            "Days until the token expires, at most 365.",
            otherwise: 30.0
        );
        var labels = command.Option<string[]>(
            "--label NAME=VALUE",
            "A label for the token's devices. You can repeat this option."
        );
        var project = command.Option<string?>(
            "--project NAME",
            "The project that the devices train for. Default: yours."
        );
        command.Examples("oml federated-job enrol --days 90 --label region=eu");

        return command.Runs(async session =>
        {
            if (session.Get(days) is not (> 0 and <= MaxDays))
                throw new InvalidInputException(
                    $"--days: expected more than 0 and at most {MaxDays}, got {session.Get(days)}."
                );

            var token = await session.Client.Federated.CreateEnrolmentTokenAsync(
                TimeSpan.FromDays(session.Get(days)),
                session.Get(project),
                ReadLabels(session.Get(labels) ?? []),
                session.Stopping
            );
            session.Result(new { token }, token);
        });
    }

    private static Dictionary<string, string> ReadLabels(string[] given)
    {
        Dictionary<string, string> labels = [];
        foreach (var label in given)
        {
            if (label.Split('=', 2) is not [var name, var value] || !labels.TryAdd(name, value))
                throw new InvalidInputException(
                    $"--label: expected NAME=VALUE, once for each name, got '{label}'."
                );
        }

        return labels;
    }
}
