using System.CommandLine;
using System.Text.Json;
using OrleansMl.Cli.Work;

namespace OrleansMl.Cli.Datasets;

/// <summary><c>oml dataset join</c>.</summary>
internal static class DatasetJoinCommand
{
    public static Command Build()
    {
        var command = new Command(
            "join",
            "Add the features of feature views to a dataset's rows, as they were at each row's time, and save the training set."
        ).Examples(
            "oml dataset join parcels --features carriers --time ordered --save-as parcels-then"
        );
        var dataset = DatasetCommand.Dataset(command);
        var features = command.Option<string[]>(
            "--features VIEW",
            "A feature view to join, as NAME or NAME@VERSION. You can repeat this option."
        );
        features.Required = true;
        var time = command.Option<string?>(
            "--time COLUMN",
            "The dataset's timestamp column. Required if a feature changes over time."
        );
        var saveAs = command.Option<string>(
            "--save-as DATASET",
            "The dataset whose next version gets the joined rows."
        );
        saveAs.Required = true;

        return command.Shows(
            async session =>
            {
                var keys = new Dictionary<string, object?>
                {
                    ["dataset"] = session.Get(dataset),
                    ["features"] = session.Get(features),
                    ["time"] = session.Get(time),
                    ["output"] = session.Get(saveAs),
                };
                var task = await TaskRunner.RunAsync(session, "training-set", "joining", keys);
                return task.ResultAs<JsonElement>();
            },
            TrainingSetText.Show
        );
    }
}
