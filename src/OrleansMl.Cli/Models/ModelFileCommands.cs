using System.CommandLine;
using OrleansMl.Cli.Effects;
using OrleansMl.Client.Models;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Documents;
using OrleansMl.Core.ModelImport;
using OrleansMl.Core.Preprocessing;

namespace OrleansMl.Cli.Models;

/// <summary><c>oml model import</c> and <c>export</c>.</summary>
internal static class ModelFileCommands
{
    public static Command Import()
    {
        var command = new Command(
            "import",
            "Import an ONNX file, a Hugging Face model or a bundle as a model's next version."
        );
        var model = command.Argument<string>("MODEL", "The name of a new or existing model.");
        var files = command.Argument<string[]>(
            "FILE",
            "The ONNX file and its external weight files, if any (model.onnx.data). Alternatively, a Hugging Face model folder or hf://ORG/REPO[@REVISION], which is imported with its preprocessing. Or a bundle from 'oml model export'.",
            arity: ArgumentArity.OneOrMore
        );
        var preprocessing = command.Option<string?>(
            "--preprocessing FILE",
            "A YAML file that describes how images are resized and normalized, or how texts are tokenized and pooled. The model then takes image files or plain text."
        );
        var onnxFile = command.Option<string?>(
            "--onnx-file PATH",
            "The ONNX file to take from a folder or repository. Default: onnx/model.onnx, model.onnx or the only ONNX file."
        );
        var columns = command.Option<string?>(
            "--columns A,B,…|FILE",
            "The model's input columns, in training order. Give a comma-separated list, or a file with one name per line. With this option, the columns of your data are matched to the model's inputs by name."
        );
        var target = command.Option<string?>(
            "--target COLUMN",
            "The column with the true values, used by evaluation and promotion."
        );
        var dataset = command.Option<string?>(
            "--dataset DATASET",
            "The dataset that the model was trained on, as name or name@version. Drift monitoring and explanations use this dataset as their reference. A forecast from a bundle reads its history from it."
        );
        var labels = command.Option<string?>(
            "--labels A,B,…|FILE",
            "Class labels in index order, comma-separated or in a file. The file contains either one label per line or a JSON list. Default: the classes in the ONNX graph."
        );
        var positive = command.Option<string?>(
            "--positive-class LABEL",
            "The class that precision, recall, F1, PR AUC and fairness gaps refer to, if the model has two classes. Default: the class named true, yes, y, 1 or positive; otherwise the rarer class in the evaluated data."
        );
        var missing = command.Option<string?>(
            "--missing INPUT,…",
            "The inputs that accept missing values (NaN, or null in JSON), comma-separated. Pass 'all' to select every input whose type supports missing values. For tree models, the import detects which inputs accept missing values."
        );
        var sample = command.Option<string?>(
            "--sample FILE",
            "A JSON file with a sample request to test the model with. Default: synthetic values."
        );
        var task = command.Option<string?>(
            "--task",
            "The model's task. The default is classification if the model has class labels. Otherwise, the task is inferred from the ONNX graph."
        );
        task.AcceptOnlyFromAmong("classification", "binary", "regression", "unknown");
        var source = command.Option<string?>(
            "--source",
            "A description of the model's origin. Default: the file name."
        );
        command.Examples(
            "oml model import churn churn.onnx --columns age,visits,fee --target churned",
            "oml model import pets pets.onnx --labels cat,dog",
            "oml model import resnet resnet50.onnx --labels imagenet-classes.txt",
            "oml model import minilm hf://sentence-transformers/all-MiniLM-L6-v2",
            "oml model import resnet resnet18.onnx --preprocessing resnet18.yaml",
            "oml model import large large.onnx large.onnx.data --sample request.json",
            "oml model import prices prices.onnx --task regression"
        );
        var dryRun = EffectText.AddDryRun(command, "The files are not read.");
        return command.Runs(async session =>
        {
            if (session.Get(dryRun))
            {
                EffectText.ShowDryRun(
                    session,
                    await EffectText.PreviewNextAsync(
                        session,
                        ModelReference.Parse(session.Get(model)).Name
                    )
                );
                return;
            }
            if (BundleCommands.IsBundle(session.Get(files)[0]))
            {
                await BundleCommands.ImportAsync(
                    session,
                    command,
                    session.Get(model),
                    session.Get(files),
                    dataset
                );
                return;
            }

            var (path, weights) = ModelFirst(session.Get(files));
            var names = session.Get(labels);
            var isFile = File.Exists(names);
            var columnNames = session.Get(columns);
            var hasColumnFile = File.Exists(columnNames);
            var import = session.Client.Models.ImportAsync(
                ModelReference.Parse(session.Get(model)).Name,
                path,
                new ModelImportOptions
                {
                    WeightPaths = weights,
                    PreprocessingPath = session.Get(preprocessing),
                    OnnxFile = session.Get(onnxFile),
                    HubEndpoint = session.Environment.Variable("HF_ENDPOINT"),
                    HubToken = session.Environment.Variable("HF_TOKEN") is [_, ..] token
                        ? token
                        : session.Environment.Variable("HUGGING_FACE_HUB_TOKEN"),
                    ClassLabels = isFile ? [] : Split(names),
                    ClassLabelsPath = isFile ? names : null,
                    Columns = hasColumnFile ? [] : Split(columnNames),
                    ColumnsPath = hasColumnFile ? columnNames : null,
                    Target = session.Get(target),
                    PositiveClass = session.Get(positive),
                    Dataset = session.Get(dataset),
                    Missing = Split(session.Get(missing)),
                    SamplePath = session.Get(sample),
                    Task = session.Get(task),
                    Source = session.Get(source),
                },
                cancellationToken: session.Stopping
            );
            var version = await session.SpinAsync("importing and checking the model", import);
            session.Result(version, () => ModelText.Show(session, version));
            if (!session.Json)
                ShowImportHints(session, version, session.Get(task));
        });
    }

    private static void ShowImportHints(
        CliSession session,
        ModelVersionSnapshot version,
        string? task
    )
    {
        if (Encoders.InputOf(version.Signature) is not null)
            session.Line(
                $"note: to train on this model, give an input feature 'encoder: {{ type: pretrained, model: {version.Id.Name} }}'"
            );
        else if (version.Signature.Task == "unknown" && task is null)
            session.Line("note: to record the model's task, import it with --task or --labels");
        if (version.Signature.Inputs is [{ Columns: null, Shape: [< 0, > 1 and var width] }])
            session.Line(
                $"note: the model has no column names, so a table must have exactly its {width} columns in training order; to match them by name, import it with --columns"
            );
    }

    private static string[] Split(string? text) =>
        text?.Split(',', StringSplitOptions.TrimEntries) ?? [];

    // The shell sorts the expansion of 'folder/*', so the model may not come first.
    private static (string Model, string[] Weights) ModelFirst(string[] files)
    {
        var models = Array.FindAll(files, file =>
            file.EndsWith(".onnx", StringComparison.OrdinalIgnoreCase)
        );
        var model = models is [var only] ? only : files[0];
        return (model, [.. files.Where(file => file != model)]);
    }

    public static Command Export()
    {
        var command = new Command(
            "export",
            "Download a version's ONNX file, weights, LoRA adapter or bundle, and verify the download's SHA-256."
        );
        var model = command.Argument<string>(
            "MODEL",
            "The model, as name or name@reference. A name alone selects the newest version."
        );
        var file = command.Argument<string>(
            "FILE",
            "The output file, or the folder of an adapter."
        );
        var weights = command.Option<bool>(
            "--weights",
            "Download the weights (safetensors) instead of the ONNX file."
        );
        var original = command.Option<bool>(
            "--original",
            "Download an imported ONNX file as it was uploaded, before its graph was rewritten for serving."
        );
        var bundle = command.Option<bool>(
            "--bundle",
            "Download a bundle, with which another cluster serves, monitors and fine-tunes the version like this one. The default if FILE ends in .omlbundle."
        );
        var adapter = command.Option<bool>(
            "--adapter",
            "Download the LoRA adapter in PEFT's format, for peft, transformers or vLLM."
        );
        var ancestor = command.Option<string?>(
            "--base VERSION",
            "The ancestor that the adapter applies to, as name@version. Default: the imported model."
        );
        command.Validates(result =>
        {
            if (result.GetValue(weights) && result.GetValue(original))
                result.AddError("specify either --weights or --original.");
            if (
                result.GetValue(adapter)
                && new[] { weights, original, bundle }.Any(option => result.GetValue(option))
            )
                result.AddError("--adapter excludes --weights, --original and --bundle.");
            if (result.GetValue(ancestor) is not null && !result.GetValue(adapter))
                result.AddError("--base requires --adapter.");
        });
        command.Examples(
            "oml model export fashion@champion fashion.onnx",
            "oml model export fashion@champion fashion.omlbundle",
            "oml model export fashion@3 fashion.safetensors --weights",
            "oml model export assistant@2 assistant-adapter --adapter"
        );
        return command.Runs(async session =>
        {
            var (name, given) = await ModelReference.ParseAsync(session, session.Get(model));
            var reference = given ?? "latest";
            var path = session.Get(file);
            var onnx = session.Get(original) ? ModelFile.Original : ModelFile.Onnx;
            var kind = session.Get(weights) ? ModelFile.Weights : onnx;
            if (session.Get(adapter))
                await ExportAdapterAsync(session, name, reference, path, session.Get(ancestor));
            else if (session.Get(bundle) || BundleCommands.HasExtension(path))
                await ExportBundleAsync(session, name, reference, path, kind);
            else
                await ExportFileAsync(session, name, reference, path, kind);
        });
    }

    private static Task ExportBundleAsync(
        CliSession session,
        string model,
        string reference,
        string path,
        ModelFile file
    ) =>
        file is ModelFile.Onnx
            ? BundleCommands.ExportAsync(session, model, reference, path)
            : throw new InvalidInputException(
                "A bundle contains all of a version's files. Remove --weights and --original."
            );

    private static async Task ExportFileAsync(
        CliSession session,
        string model,
        string reference,
        string path,
        ModelFile file
    )
    {
        var bytes = await session.Client.Models.DownloadAsync(
            model,
            reference,
            file,
            path,
            session.Stopping
        );
        session.Result(new { file = path, bytes }, $"{path}: {ByteSize.Format(bytes)}");
        if (file is not ModelFile.Weights)
            await NoteLimitsAsync(session, model, reference, path);
    }

    private static async Task ExportAdapterAsync(
        CliSession session,
        string model,
        string reference,
        string folder,
        string? ancestor
    )
    {
        ModelVersionId? baseVersion = null;
        if (ancestor is not null)
            baseVersion = ModelVersionId.TryParse(ancestor, provider: null, out var id)
                ? id
                : throw new InvalidInputException(
                    $"--base: expected name@version, got '{ancestor}'."
                );

        var bytes = await session.Client.Models.DownloadAdapterAsync(
            model,
            reference,
            folder,
            baseVersion,
            session.Stopping
        );
        session.Result(new { folder, bytes }, $"{folder}: {ByteSize.Format(bytes)}");
    }

    private static async Task NoteLimitsAsync(
        CliSession session,
        string model,
        string reference,
        string path
    )
    {
        var version = await session.Client.Models.GetVersionAsync(
            model,
            reference,
            session.Stopping
        );
        foreach (var input in version.Signature.Inputs.Where(input => input.Preprocessed))
            session.Note(
                $"note: outside OrleansMl, this file takes preprocessed tensors for '{input.Name}': {(input.Kind is ColumnKind.ImageFile ? "resized pixels, not image files" : "token IDs, not text")}. The served file's metadata '{ModelPreprocessing.MetadataKey}' describes the steps."
            );

        // A graph that returns labels carries its classes, unless the import renamed them.
        if (version.Signature is not { ClassLabels: [_, ..] labels } signature)
            return;
        if (signature is { LabelOutput: not null, ClassValues: null or [] })
            return;

        await using var file = File.OpenRead(path);
        if (!StoredLabels.Read(file).SequenceEqual(labels, StringComparer.Ordinal))
            session.Note(
                "note: another import of this file needs --labels to name the classes. A bundle (--bundle) keeps their names."
            );
    }
}
