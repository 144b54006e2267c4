using System.CommandLine;
using System.Globalization;
using OrleansMl.Contracts;

namespace OrleansMl.Cli.Models;

internal static class ModelAliasCommand
{
    public static Command Build()
    {
        var command = new Command(
            "alias",
            "Point an alias at a model version, or remove the alias."
        );
        var model = command.Argument<string>("MODEL", "The model's name.");
        var alias = command.Argument<string>("ALIAS", "The alias, for example champion.");
        var version = command.Argument<int?>(
            "VERSION",
            "The version's number.",
            arity: ArgumentArity.ZeroOrOne
        );
        var remove = command.Option<bool>("--remove", "Remove the alias.");
        var expected = command.Option<int?>(
            "--expected VERSION",
            "Move the alias only if it currently points at this version; otherwise exit with code 4. Pass 0 to set the alias only if it does not exist yet."
        );
        var reason = command.Option<string?>(
            "--reason",
            "The reason, recorded in the alias history."
        );
        var force = command.Option<bool>(
            "--force",
            "Move the alias even if a serving silo can't load the version."
        );
        command.Examples(
            "oml model alias fashion champion 3",
            "oml model alias fashion champion 4 --expected 3 --reason 'better on March'",
            "oml model alias fashion challenger --remove"
        );
        command.Validates(result =>
        {
            if (result.GetValue(version) is null == !result.GetValue(remove))
                result.AddError("specify either a version or --remove.");
        });
        return command.Runs(async session =>
        {
            var (name, reference) = await ModelReference.ParseAsync(session, session.Get(model));
            if (reference is not null)
                throw new InvalidInputException(
                    $"'{session.Get(model)}' includes a version or alias. Pass the model name, the alias and the version as separate arguments."
                );
            if (session.Get(version) is { } next)
                await CallerWarning.ShowAsync(session, new(name, $"{next}"), session.Get(alias));

            var moved = session.Get(version) is { } number
                ? await session.Client.Models.MoveAliasAsync(
                    name,
                    session.Get(alias),
                    number,
                    session.Get(expected),
                    session.Get(reason),
                    session.Get(force),
                    session.Stopping
                )
                : await session.Client.Models.RemoveAliasAsync(
                    name,
                    session.Get(alias),
                    session.Get(expected),
                    session.Get(reason),
                    session.Stopping
                );
            session.Result(moved, () => ModelText.Show(session, moved));
            if (session.Get(version) is { } target)
                await NoteTrafficAsync(session, name, session.Get(alias), target);
        });
    }

    // Moving the alias back looks like a rollback, but a split or a bandit keeps the versions that it names by number.
    private static async Task NoteTrafficAsync(
        CliSession session,
        string model,
        string alias,
        int version
    )
    {
        var traffic = (await ServingCommand.FindPolicyAsync(session, model))?.Traffic;
        if (traffic is null || (alias != "champion" && !traffic.Aliases.Contains(alias)))
            return;

        var others = traffic
            .Split.Where(share => share.Weight > 0)
            .Select(share => share.Version)
            .Concat(traffic.Bandit?.Versions ?? [])
            .Where(reference =>
                int.TryParse(reference, CultureInfo.InvariantCulture, out var number)
                && number != version
            )
            .ToList();
        if (others.Count > 0)
            session.Note(
                $"note: The traffic policy still routes requests to version {string.Join(" and ", others)}. To stop that, run 'oml model traffic set {model} --none'."
            );
    }
}
