using System.CommandLine;
using OrleansMl.Cli.Effects;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Cli.Models;

/// <summary><c>oml model review</c>, <c>propose</c>, <c>approve</c> and <c>decline</c>.</summary>
internal static class ModelReviewCommands
{
    private const string Reason = "The reason to record with this action.";

    public static Command Review()
    {
        var command = new Command(
            "review",
            "Set whether a model's versions need approval before they are served."
        );
        var model = command.Argument<string>("MODEL", "The model's name.");
        var off = command.Option<bool>("--off", "Don't require approval.");
        var owner = command.Option<string?>(
            "--owner NAME",
            "The only user who may approve or decline versions. By default, anyone with permission to change the served version can approve. A user who proposes a version cannot approve it."
        );
        command.Examples("oml model review churn --owner ann", "oml model review churn --off");
        return command.Runs(async session =>
            Show(
                session,
                await session.Client.Models.SetReviewAsync(
                    session.Get(model),
                    new ReviewRules
                    {
                        IsRequired = !session.Get(off),
                        Owner = session.Get(owner) ?? "",
                    },
                    session.Stopping
                )
            )
        );
    }

    public static Command Propose() =>
        Build("propose", "Propose a version for production.", (session, name, reference, reason) =>
            session.Client.Models.ProposeAsync(name, reference, reason, session.Stopping)
        );

    public static Command Decline() =>
        Build("decline", "Decline a proposed version.", (session, name, reference, reason) =>
            session.Client.Models.DeclineAsync(name, reference, reason, session.Stopping)
        );

    public static Command Approve()
    {
        Option<bool>? keep = null;
        Option<int?>? expected = null;
        var command = Build(
            "approve",
            "Approve a proposed version and serve it.",
            async (session, name, reference, reason) =>
            {
                var keepsAlias = session.Get(keep!);
                var model = await session.Client.Models.ApproveAsync(
                    name,
                    reference,
                    new ProposalRequest
                    {
                        Reason = reason,
                        KeepsAlias = keepsAlias,
                        Expected = session.Get(expected!),
                    },
                    session.Stopping
                );
                if (!keepsAlias)
                    await WarnIfNotChampionAsync(session, name, reference);
                return model;
            }
        );
        expected = command.Option<int?>(
            "--expected VERSION",
            "Approve only if this version is still the champion; otherwise exit with code 4."
        );
        keep = command.Option<bool>(
            "--keep-alias",
            "Approve the version without making it the champion. A canary rollout or a flow can promote the version later."
        );
        return command;
    }

    /// <summary>An approval moves the alias only once, so repeating it after a rollback changes nothing.</summary>
    private static async Task WarnIfNotChampionAsync(
        CliSession session,
        string name,
        string reference
    )
    {
        var model = await session.Client.Models.GetAsync(name, session.Stopping);
        var approved = await session.Client.Models.GetVersionAsync(
            name,
            reference,
            session.Stopping
        );
        if (model.Aliases.GetValueOrDefault("champion") == approved.Id.Version)
            return;

        session.Note(
            $"warning: {approved.Id} is approved but is not the champion, because the alias was moved after the approval. To serve this version again, run 'oml model alias {name} champion {approved.Id.Version}'."
        );
    }

    private static Command Build(
        string name,
        string description,
        Func<CliSession, string, string, string?, Task<ModelSnapshot>> act
    )
    {
        var command = new Command(name, description);
        var model = command.Argument<string>("MODEL@REF", "The version, for example churn@8.");
        var reason = command.Option<string?>("--reason", Reason);
        command.Examples($"oml model {name} churn@8 --reason 'better on new customers'");
        return command.Runs(async session =>
        {
            var (of, reference) = await ModelReference.ParseAsync(session, session.Get(model));
            if (reference is null)
                throw new InvalidInputException(
                    $"'{session.Get(model)}' does not specify a version. Add one, for example {of}@8."
                );
            Show(session, await act(session, of, reference, session.Get(reason)));
        });
    }

    private static void Show(CliSession session, ModelSnapshot model)
    {
        session.Result(model, () => ModelText.Show(session, model));
        EffectText.Show(session, model.Effects);
    }
}
