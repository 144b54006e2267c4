using System.CommandLine;
using OrleansMl.Cli.Effects;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Effects;
using OrleansMl.Contracts.Models;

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
        var resume = command.Option<bool>(
            "--resume",
            "Resume automatic promotions, or keep them on. Otherwise a move to an earlier version suspends them."
        );
        var dryRun = EffectText.AddDryRun(command);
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
            if (session.Get(dryRun))
            {
                EffectText.ShowDryRun(
                    session,
                    await PreviewAsync(
                        session,
                        name,
                        session.Get(version) is { } next ? $"{next}" : null,
                        session.Get(alias)
                    )
                );
                return;
            }

            var moved = session.Get(version) is { } number
                ? await session.Client.Models.MoveAliasAsync(
                    name,
                    session.Get(alias),
                    new AliasMoveRequest
                    {
                        Version = number,
                        Expected = session.Get(expected),
                        Reason = session.Get(reason),
                        Force = session.Get(force),
                        Resume = session.Get(resume),
                    },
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
            EffectText.Show(session, moved.Effects);
        });
    }

    /// <param name="reference">The alias's new version; null to remove the alias.</param>
    public static async Task<ChangePreview> PreviewAsync(
        CliSession session,
        string model,
        string? reference,
        string alias
    )
    {
        var models = session.Client.Models;
        if (reference is null)
            return await models.CheckAliasRemovalAsync(model, alias, session.Stopping);

        // The route also accepts the next version, to which no alias can move yet.
        var version = await models.GetVersionAsync(model, reference, session.Stopping);
        return await models.GetEffectsAsync(
            model,
            $"{version.Id.Version}",
            alias,
            session.Stopping
        );
    }
}
