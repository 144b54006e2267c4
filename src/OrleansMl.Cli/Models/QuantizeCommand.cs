using System.CommandLine;
using OrleansMl.Cli.Work;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Quantization;

namespace OrleansMl.Cli.Models;

/// <summary><c>oml model quantize</c>.</summary>
internal static class QuantizeCommand
{
    public static Command Build()
    {
        var command = new Command(
            "quantize",
            "Register an INT8 version, and compare its size, speed and scores with the original's."
        ).Examples(
            "oml model quantize fashion",
            "oml model quantize fashion@3 --when 'accuracy >= champion.accuracy - 0.01'"
        );
        var model = command.Argument<string>(
            "MODEL",
            "NAME, NAME@VERSION or NAME@ALIAS. A name alone means the champion, or else the latest version."
        );
        var dataset = command.Option<string?>(
            "--dataset DATASET",
            "The labeled dataset on which both versions are scored. The default is the training dataset."
        );
        var split = command.Option<string?>(
            "--split SPLIT",
            "The rows to score: test (default), validation or all."
        );
        var when = command.Option<string[]>(
            "--when RULE",
            "Make the INT8 version the champion if it meets this promotion rule. You can repeat this option."
        );

        return command.Runs(async session =>
        {
            var keys = new Dictionary<string, object?>
            {
                ["model"] = session.Get(model),
                ["dataset"] = session.Get(dataset),
                ["split"] = session.Get(split),
                ["when"] = session.Get(when) is { Length: > 0 } rules ? rules : null,
            };
            var task = await TaskRunner.RunAsync(
                session,
                QuantizeDocument.Kind,
                "quantizing",
                keys
            );
            var result = task.ResultAs<QuantizationResult>();
            session.Result(result, () => QuantizationText.Show(session, result));
        });
    }
}
