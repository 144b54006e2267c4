using System.CommandLine;
using OrleansMl.Cli.Deletion;
using OrleansMl.Cli.Effects;
using OrleansMl.Cli.Models;
using OrleansMl.Cli.Training;
using OrleansMl.Contracts.Deletion;

namespace OrleansMl.Cli.Serving;

internal static class PipelineCommand
{
    public static Command Build() =>
        new Command(
            "pipeline",
            "Manage multi-model pipelines. Call a pipeline just like a model, with 'oml predict PIPELINE'."
        )
        {
            Create(),
            Check(),
            List(),
            Show(),
            RemoveCommand.For(
                DeletionKinds.Model,
                "Move a pipeline or one of its versions to the trash.",
                "oml pipeline delete ensemble"
            ),
        }.Examples(
            "oml pipeline check examples/serving/pipeline-cascade.yaml",
            "oml pipeline create fashion-cascade examples/serving/pipeline-cascade.yaml",
            "oml predict fashion-cascade --images t10k-images-idx3-ubyte.gz --index 0"
        );

    private static Command Create()
    {
        var command = new Command(
            "create",
            "Validate a pipeline against its models and save it as the next version."
        );
        var pipeline = Name(command);
        var file = Document(command);
        var expected = command.Option<int?>(
            "--expected",
            "Save the pipeline only if it is still at this version. The value 0 means that the pipeline must not exist yet."
        );
        command.Examples(
            "oml pipeline create fashion-cascade examples/serving/pipeline-cascade.yaml"
        );
        return command.Runs(async session =>
        {
            var saved = await session.Client.Pipelines.SaveAsync(
                ModelReference.Parse(session.Get(pipeline)).Name,
                await TextFiles.ReadAsync(session, session.Get(file)),
                session.Get(expected),
                cancellationToken: session.Stopping
            );
            session.Result(saved, () =>
            {
                session.Line($"saved {saved.Id}");
                RunText.Notes(session, saved.Notes);
                EffectText.Show(session, saved.Effects);
            });
        });
    }

    private static Command Check()
    {
        var command = new Command(
            "check",
            "Validate a pipeline against its models without saving it."
        );
        var file = Document(command);
        command.Examples("oml pipeline check examples/serving/pipeline-ensemble.yaml");
        return command.Shows(
            async session =>
                await session.Client.Pipelines.ValidateAsync(
                    await TextFiles.ReadAsync(session, session.Get(file)),
                    session.Stopping
                ),
            ModelText.Tensors
        );
    }

    private static Command List()
    {
        var command = new Command("list", "List pipelines, newest first.");
        command.Examples("oml pipeline list");
        return command.Lists(
            session => session.Client.Pipelines.ListAsync(cancellationToken: session.Stopping),
            ("pipeline", p => p.Name),
            ("latest", p => $"{p.LatestVersion}"),
            ("aliases", p => string.Join(", ", p.Aliases.Select(a => $"{a.Key} {a.Value}"))),
            ("updated", p => TextFormat.Time(p.UpdatedAt))
        );
    }

    private static Command Show()
    {
        var command = new Command("show", "Show a pipeline's inputs, outputs and definition.");
        var pipeline = Name(command);
        command.Examples("oml pipeline show fashion-cascade@2");
        return command.Runs(async session =>
        {
            var (name, reference) = ModelReference.Parse(session.Get(pipeline));
            var version = await session.Client.Pipelines.GetAsync(
                name,
                reference,
                session.Stopping
            );
            session.Result(version, () =>
            {
                ModelText.Show(session, version);
                session.Line(version.Pipeline ?? "");
            });
        });
    }

    private static Argument<string> Name(Command command) =>
        command.Argument<string>(
            "PIPELINE",
            "The pipeline's name. 'oml pipeline show' also accepts NAME@VERSION."
        );

    private static Argument<string> Document(Command command) =>
        command.Argument<string>(
            "FILE",
            "A YAML or JSON file that defines the pipeline. Use '-' to read standard input."
        );
}
