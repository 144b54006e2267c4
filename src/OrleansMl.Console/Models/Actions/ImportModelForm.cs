using Microsoft.AspNetCore.Http;
using OrleansMl.Console.ActionForms;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Models.Actions;

/// <summary>Imports an ONNX file or a Hugging Face folder.</summary>
internal static class ImportModelForm
{
    private static readonly FormField[] Fields =
    [
        new("folder", "Hugging Face folder", FormFieldKind.Folder)
        {
            Hint = "A downloaded repository with an ONNX file. Its preprocessing is imported too.",
        },
        new("files", "Or an ONNX file", FormFieldKind.Files)
        {
            Hint = "Select its external weights with it, if it has any.",
        },
        new("preprocessing", "Preprocessing file", FormFieldKind.File)
        {
            Hint = "Optional YAML that says how images are resized or texts are tokenized.",
        },
        new("name", "Model name") { IsRequired = true, Hint = "New, or to add a version to." },
        Advanced("labels", "Class labels", "in index order, separated by commas"),
        Advanced("columns", "Input columns", "in training order, separated by commas"),
        Advanced("target", "Target column", null),
        Advanced("dataset", "Training dataset", "the reference for monitoring"),
        Advanced("onnx-file", "ONNX file in the folder", "onnx/model.onnx"),
        new("task", "Task")
        {
            IsAdvanced = true,
            Choices =
            [
                ("", "Detect"),
                ("classification", "Classification"),
                ("binary", "Binary classification"),
                ("regression", "Regression"),
            ],
        },
    ];

    public static ActionForm Describe(HttpContext context) =>
        new("Import a model", "Import the model", ("Models", "models"))
        {
            Description =
                "Register a pretrained model, to serve it or to train on it as an encoder. The cluster loads and runs it first.",
            Fields = Fields,
            IsTemplate = true,
            UploadScript = "model-upload.js",
            Plan = input => Task.FromResult(Plan(context, input)),
        };

    private static FormField Advanced(string name, string label, string? placeholder) =>
        new(name, label) { IsAdvanced = true, Placeholder = placeholder };

    private static ActionPlan Plan(HttpContext context, ActionInput input)
    {
        var model = QueryReading.Name(input.Text("name")!, "model");
        var folder = input.Items("folder");
        var files = input.Items("files");
        if (folder.Length > 0 == files.Length > 0)
            throw RequestException.Invalid("Choose either a folder or an ONNX file.");
        if (folder.Length == 0 && input.Text("onnx-file") is not null)
            throw RequestException.Invalid("'ONNX file in the folder' needs a folder.");

        // An upload is checked before it starts. The upload itself is left to the API, which records a denial.
        if (!ActionPages.IsUpload(context))
        {
            Caller.Require(context, OperationAccess.ImportModel.Any, ResourceKind.Model, model);
            Caller.RequireModel(context, model);
        }

        var command = new ShellCommand("oml model import")
            .Add(model)
            .AddFiles([.. folder, .. files]);
        foreach (
            var field in Fields.Where(each => each.IsAdvanced || each.Kind is FormFieldKind.File)
        )
            command.Option($"--{field.Name}", input.Text(field.Name));

        var source = Array.Find(files, file =>
            file.EndsWith(".onnx", StringComparison.OrdinalIgnoreCase)
        ) ?? folder.Concat(files).First();
        return new(command, () => ImportAsync(context, input, model, source));
    }

    private static async Task ImportAsync(
        HttpContext context,
        ActionInput input,
        string model,
        string source
    )
    {
        var version = await ApiCalls.SendAsync<ModelVersionSnapshot>(
            context,
            new("POST", "models/{model}/import", model)
            {
                ForwardsBody = true,
                Query =
                [
                    ("commandId", input.Id),
                    ("source", source),
                    ("task", input.Text("task")),
                    ("target", input.Text("target")),
                    ("dataset", input.Text("dataset")),
                    .. input.Items("labels", ',').Select(label => ("label", (string?)label)),
                    .. input.Items("columns", ',').Select(column => ("column", (string?)column)),
                ],
            }
        );
        input.Redirect($"models/{model}/versions/{version.Id.Version}");
    }
}
