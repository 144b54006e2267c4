using System.Net;
using OrleansMl.Client;
using OrleansMl.Client.Federated;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Devices;
using OrleansMl.Devices.Files;
using OrleansMl.Devices.Graphs;
using OrleansMl.Devices.Inputs;

namespace OrleansMl.Simulation;

/// <summary>Trains with the device SDK's trainer. All devices share one download, one session per graph and the frozen encoder's outputs.</summary>
internal sealed class GraphSimulation(SimulationHost host, SimulationSource source) : IDisposable
{
    private const long FeatureBytes = 2L << 30;
    private const long MaxPhotoBytes = 2L << 30;

    private readonly DirectoryInfo _folder = host.Folder is { } folder
        ? Directory.CreateDirectory(folder)
        : Directory.CreateTempSubdirectory("oml-simulate-");
    private GraphModel? _model;

    /// <summary>Downloads and loads the job's graph. Returns null if the job must be trained as a dense network instead.</summary>
    public async Task<SimulationModel?> PrepareAsync(DeviceSession device, string job)
    {
        var downloads = new JobDownloads(
            device,
            job,
            new FileCache(_folder.FullName),
            new Interruption(host.Stopping)
        );
        if (await FindModelAsync(downloads) is not { Graph: { } graph } plan)
            return null;

        try
        {
            _model = new GraphModel(
                await downloads.FetchAsync(graph),
                _folder.FullName,
                threads: 1,
                FeatureBytes
            )
            {
                Backend = host.Backend,
            };
            _model.LoadTraining();
        }
        catch (NotSupportedException error) when (plan.Network is not null)
        {
            host.Note($"note: training without ONNX Runtime. {error.Message}");
            return null;
        }
        catch (NotSupportedException error)
        {
            throw new InvalidInputException(
                $"this machine cannot simulate job '{job}'. {error.Message}",
                error
            );
        }

        if (_model.Manifest.Targets.Count == 0)
            return await ConnectByNameAsync(_model);

        string[] names = [.. _model.Manifest.Inputs.Select(input => input.Name).Distinct()];
        if (names.Length == source.Inputs)
            return await ConnectAsync(_model, names);

        // A dense network takes the concatenated numbers of any columns.
        return plan.Network is not null
            ? null
            : throw new InvalidInputException(
                $"data.inputs: expected the model's inputs ({string.Join(", ", names)}), got {string.Join(", ", source.Columns.Take(source.Inputs).Select(column => column.Name))}."
            );
    }

    /// <summary>Returns whether the job has no model yet, because its statistics round comes first.</summary>
    public async Task<bool> CollectsStatisticsAsync(DeviceSession device, string job)
    {
        try
        {
            return (await device.Connection.GetModelAsync(job, host.Stopping)).CollectsStatistics;
        }
        catch (OrleansMlException error) when (error.Status is HttpStatusCode.NotFound)
        {
            return false;
        }
    }

    public void Dispose()
    {
        _model?.Dispose();
        _folder.Delete(recursive: true);
    }

    private async Task<DevicePlanModel?> FindModelAsync(JobDownloads downloads)
    {
        try
        {
            return (await downloads.GetModelAsync()).Model;
        }
        catch (OrleansMlException error) when (error.Status is HttpStatusCode.NotFound)
        {
            host.Note(
                $"warning: the devices cannot download the job's training graph, so they can train only dense layers. Check that 'labels' and the enrolment token's project match the job. {error.Message}"
            );
            return null;
        }
    }

    /// <summary>Connects the source's columns to the model's inputs and targets.</summary>
    private async Task<SimulationModel> ConnectAsync(GraphModel model, string[] names)
    {
        var order = source.MatchByName(names) ?? source.MatchByPosition(host, names);
        var columns = names.Zip(order).ToDictionary();
        var targets = model.Manifest.Targets;
        var target =
            targets.FirstOrDefault(each =>
                targets.Count == 1 || each.Name == source.Columns[source.Inputs].Name
            )
            ?? throw new InvalidInputException(
                $"data.target: expected one of the model's targets ({string.Join(", ", targets.Select(each => each.Name))}), got '{source.Columns[source.Inputs].Name}'."
            );
        foreach (var each in targets)
            columns[each.Name] = each == target ? source.Inputs : source.IndexOf(each.Name);

        return await CreateModelAsync(model, columns, order, target);
    }

    /// <summary>Connects a model whose loss or task takes its targets as inputs.</summary>
    private Task<SimulationModel> ConnectByNameAsync(GraphModel model)
    {
        var columns = model
            .Columns.SelectMany(column => column.Names)
            .Distinct()
            .ToDictionary(name => name, source.IndexOf);
        if (
            source
                .Columns.Take(source.Inputs + 1)
                .FirstOrDefault(column => !columns.ContainsKey(column.Name)) is
            { } unused
        )
            throw new InvalidInputException(
                $"data: the model does not read the column '{unused.Name}'; it reads {string.Join(", ", columns.Keys)}."
            );

        return CreateModelAsync(
            model,
            columns,
            [.. Enumerable.Range(0, source.Inputs)],
            target: null
        );
    }

    private async Task<SimulationModel> CreateModelAsync(
        GraphModel model,
        Dictionary<string, int> columns,
        int[] order,
        DeviceTarget? target
    )
    {
        foreach (var masks in model.Columns.OfType<MaskColumn>())
            await EncodeMasksAsync(masks, columns[masks.Name], columns[masks.Image]);

        foreach (
            var images in model.Columns.OfType<ImageColumn>().GroupBy(image => columns[image.Name])
        )
        {
            if (source.Columns[images.Key].Kind is ColumnKind.ImageFile)
                await DecodeAsync(images.Key, images.First(), isShared: images.Skip(1).Any());
        }

        var readers = model.Columns.ToLookup(column => column.Name);
        return new SimulationModel(target?.Classes ?? [], order, CreateTraining);

        LocalTraining CreateTraining(SimulationRow[] rows, SimulationRow[] heldOut)
        {
            host.Stopping.ThrowIfCancellationRequested();
            var examples = new DeviceExamples(EncodeAll(rows), EncodeAll(heldOut));
            return (task, token) =>
                Task.Run(() => examples.Run(model, task, new Interruption(token)), token);
        }

        Example[] EncodeAll(SimulationRow[] rows) =>
            Array.ConvertAll(rows, row => Encode(row, readers, columns, target));
    }

    /// <summary>Encodes an example once for all rounds. A column that the model reads twice is only validated.</summary>
    private Example Encode(
        SimulationRow row,
        ILookup<string, Column> readers,
        Dictionary<string, int> columns,
        DeviceTarget? target
    )
    {
        var example = new Example();
        foreach (var (name, column) in columns)
            example[name] = row.Values[column];

        foreach (var reading in readers)
        {
            var column = columns[reading.Key];
            example[reading.Key] =
                reading.Key == target?.Name && row.Class is { } index ? target.Classes![index]
                : row.Values[column] is bool
                && source.TextOf(row, column) is var word
                && reading.All(reader => reader.Accepts(word))
                    ? word
                : row.Values[column];
            if (reading.Select(reader => reader.Encode(example, row.Number)).ToList() is [var cell])
                example[reading.Key] = cell;
        }
        return example;
    }

    /// <summary>Replaces each mask's hash with its class indices, while its image is still a file whose size can be compared.</summary>
    private Task EncodeMasksAsync(MaskColumn masks, int column, int images)
    {
        if (
            source.Columns[column].Kind is not ColumnKind.ImageFile
            || source.Columns[images].Kind is not ColumnKind.ImageFile
        )
            return Task.CompletedTask;

        CheckMemory(masks.Length, "masks");
        return Parallel.ForEachAsync(
            source.Rows,
            host.Stopping,
            async (row, token) =>
            {
                if ((row.Values[column], row.Values[images]) is not (string mask, string image))
                    return;

                var name = $"the mask of example {row.Number}";
                var file = await host.ReadImage(mask, token);
                var photo = await host.ReadImage(image, token);
                row.Values[column] = masks.Encode(MaskFiles.Decode(file, name, photo), name);
            }
        );
    }

    private void CheckMemory(long bytesPerRow, string what)
    {
        if (bytesPerRow * source.Rows.Count > MaxPhotoBytes)
            throw new InvalidInputException(
                $"data: {source.Rows.Count:N0} {what} exceed a simulation's limit of {MaxPhotoBytes >> 30} GiB. Set data.most to at most {MaxPhotoBytes / bytesPerRow}."
            );
    }

    /// <summary>Replaces each file's hash with its pixels at the model's size.</summary>
    private Task DecodeAsync(int column, ImageColumn image, bool isShared)
    {
        var size = image.Resize;
        if (isShared)
            throw new InvalidInputException(
                $"data.inputs: the model reads the image files of '{image.Name}' twice, which a simulation does not support."
            );
        CheckMemory(size.Length(), $"images of {size.Width} × {size.Height} pixels");

        return Parallel.ForEachAsync(
            source.Rows,
            host.Stopping,
            async (row, token) =>
            {
                if (row.Values[column] is not string hash)
                    return;

                var file = await host.ReadImage(hash, token);
                row.Values[column] = new DecodedImage(
                    ModelPixels.Decode(file, $"The image of example {row.Number}", size),
                    size.Width,
                    size.Height
                )
                {
                    IsResized = true,
                };
            }
        );
    }
}
