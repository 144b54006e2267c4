using System.CommandLine;
using OrleansMl.Cli.Work;
using OrleansMl.Contracts.Datasets.Screening;
using OrleansMl.Core.Screening;

namespace OrleansMl.Cli.Datasets;

/// <summary><c>oml dataset screen</c>.</summary>
internal static class ScreenCommand
{
    public static Command Build()
    {
        var command = new Command(
            "screen",
            "Rank rows by how likely they are to be mislabeled or poisoned with a backdoor."
        ).Examples(
            "oml dataset screen fashion --target label --output suspects.csv",
            "oml dataset screen tickets --target team --save-as tickets-clean"
        );
        var dataset = DatasetCommand.Dataset(command);
        var target = command.Option<string>("--target COLUMN", "The column with the class labels.");
        target.Required = true;
        var except = command.Option<string[]>(
            "--except COLUMN",
            "A column to ignore, such as a copy of the label. You can repeat this option."
        );
        var encoder = command.Option<string?>(
            "--encoder MODEL",
            "A registered pretrained encoder for the image files or the free text. Recommended for photos."
        );
        var minScore = command.Option<double?>(
            "--min-score SCORE",
            "Flag a row as suspect when its score reaches this threshold (above 0, at most 1). With the default threshold, about two in three flagged rows turn out to be mislabeled."
        );
        var output = command.Option<string?>(
            "--output FILE",
            "Write all rows to this CSV file, most suspect first."
        );
        var saveAs = command.Option<string?>(
            "--save-as DATASET",
            "Save a cleaned copy of the dataset under this name. The copy omits poisoned rows and the training rows that are flagged as mislabeled."
        );
        return command.Runs(async session =>
        {
            var keys = new Dictionary<string, object?>
            {
                ["dataset"] = session.Get(dataset),
                ["target"] = session.Get(target),
                ["except"] = session.Get(except),
                ["encoder"] = session.Get(encoder),
                ["min_score"] = session.Get(minScore),
                ["save_as"] = session.Get(saveAs),
            };
            var work = await TaskRunner.RunAsync(
                session,
                ScreeningDocument.Kind,
                "screening",
                keys
            );
            if (session.Get(output) is { } path)
                await session.Client.Work.DownloadAsync(
                    work.Id,
                    ScreeningResult.RowsFile,
                    path,
                    session.Stopping
                );

            var result = work.ResultAs<ScreeningResult>();
            session.Result(result, () => ScreeningText.Show(session, result));
        });
    }
}
