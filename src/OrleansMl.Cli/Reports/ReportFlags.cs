using System.CommandLine;
using System.Text.Json;
using OrleansMl.Client.Reports;
using OrleansMl.Contracts;

namespace OrleansMl.Cli.Reports;

/// <summary>The options that decide what a report computes.</summary>
internal static class ReportFlags
{
    /// <summary>Adds the options, and returns a function that reads them as a request for a model.</summary>
    public static Func<CliSession, string, ReportRequest> AddTo(Command command)
    {
        var full = command.Option<bool>(
            "--full",
            "Compute the full report, which uses more rows. The full report adds three analyses that run in a compute slot: gradient-based adversarial attacks, integrated gradients, and membership inference with shadow models."
        );
        var accelerator = command.Option<string?>(
            "--accelerator",
            "The kind of compute slot for the analyses of the full report. Default: a CPU for an imported model, and otherwise a free GPU if the model can use one."
        );
        accelerator.AcceptOnlyFromAmong("auto", "cpu", "cuda");
        var data = command.Option<string?>(
            "--data DATASET",
            "The labeled dataset to evaluate on, as name or name@version. Default: the model's training dataset."
        );
        var label = command.Option<string?>(
            "--label COLUMN",
            "The column with the ground truth. Default: the model's first target."
        );
        var split = command.Option<string?>(
            "--split",
            "The split to evaluate on. If the model was trained on the dataset, the default is the held-out rows. For any other dataset, the default is all rows."
        );
        split.AcceptOnlyFromAmong("test", "validation", "train", "all");
        var groups = command.Option<string[]>(
            "--group COLUMN",
            "Report metrics for each value of this column. You can repeat this option."
        );
        var settings = command.Option<string[]>(
            "--set KEY=VALUE",
            "Set an advanced report option, such as seed=7. You can repeat this option."
        );

        return (session, model) =>
            new ReportRequest
            {
                Model = model,
                Full = session.Get(full),
                Dataset = session.Get(data),
                Label = session.Get(label),
                Split = session.Get(split),
                Groups = session.Get(groups),
                Settings = ReadSettings(session.Get(settings), session.Get(accelerator)),
            };
    }

    private static Dictionary<string, object> ReadSettings(string[] pairs, string? accelerator)
    {
        Dictionary<string, object> settings = [];
        if (accelerator is not null)
            settings["compute"] = new Dictionary<string, string> { ["accelerator"] = accelerator };

        foreach (var pair in pairs)
        {
            if (pair.Split('=', 2) is not [{ Length: > 0 } key, var value])
                throw new InvalidInputException($"--set: expected KEY=VALUE, got '{pair}'.");
            settings[key] = ReadValue(value);
        }
        return settings;
    }

    private static object ReadValue(string text)
    {
        try
        {
            return JsonSerializer.Deserialize<JsonElement>(text);
        }
        catch (JsonException)
        {
            // Anything but a number, a boolean or a list is a string.
            return text;
        }
    }
}
