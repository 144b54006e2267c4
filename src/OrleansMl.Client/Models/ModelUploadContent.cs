using System.Text.Json;
using OrleansMl.Contracts;

namespace OrleansMl.Client.Models;

/// <summary>The body of an import: the ONNX file itself, or multipart content if there are additional files.</summary>
internal sealed class ModelUploadContent
{
    private readonly (string Path, long Length)[] _files;
    private readonly Dictionary<string, string> _configuration = new(StringComparer.Ordinal);
    private readonly ModelImportOptions _options;
    private readonly IProgress<long>? _sent;

    /// <exception cref="FileNotFoundException">A file does not exist.</exception>
    public ModelUploadContent(string path, ModelImportOptions options, IProgress<long>? sent)
    {
        List<string> files = [path];
        if (Directory.Exists(path))
        {
            var folder = ModelFolder.Read(path, options.OnnxFile);
            files = [.. folder.Graph.Select(name => Path.Combine(path, name))];
            foreach (var name in folder.Configuration)
                _configuration[ModelFolder.PartOf(name)] = Path.Combine(path, name);
        }
        else if (options.OnnxFile is not null)
            throw new InvalidInputException(
                $"--onnx-file chooses a file in a folder, but '{path}' is not a folder."
            );

        if (options.PreprocessingPath is { } preprocessing)
            _configuration["preprocessing"] = preprocessing;
        foreach (var file in options.WeightPaths)
        {
            // A plain list of files, such as 'folder/*', imports the graph with its own inputs.
            if (_configuration.Count > 0 && ModelFolder.IsConfiguration(Path.GetFileName(file)))
                _configuration[Path.GetFileName(file)] = file;
            else
                files.Add(file);
        }

        _files = [.. files.Select(file => (file, FileContent.LengthOf(file)))];
        _options = options;
        _sent = sent;
        foreach (
            var other in new[]
            {
                options.ClassLabelsPath,
                options.ColumnsPath,
                options.SamplePath,
            }.Concat(_configuration.Values)
        )
        {
            if (other is not null)
                FileContent.LengthOf(other);
        }
    }

    /// <summary>Creates the body for each attempt.</summary>
    public HttpContent Body()
    {
        var total = 0L;
        if (
            _files.Length == 1
            && _configuration.Count == 0
            && _options
                is {
                    ClassLabels: [],
                    ClassLabelsPath: null,
                    Columns: [],
                    ColumnsPath: null,
                    SamplePath: null
                }
        )
            return Content(_files[0]);
        var body = new MultipartFormDataContent();
        AddNames(body, "labels", _options.ClassLabelsPath, _options.ClassLabels);
        AddNames(body, "columns", _options.ColumnsPath, _options.Columns);
        if (_options.SamplePath is { } sample)
            body.Add(new ByteArrayContent(File.ReadAllBytes(sample)), "sample");

        foreach (var (part, path) in _configuration)
            body.Add(new ByteArrayContent(File.ReadAllBytes(path)), part);
        foreach (var file in _files)
            body.Add(Content(file), "file", Path.GetFileName(file.Path));
        return body;

        FileContent Content((string Path, long Length) file) => new(file.Path, file.Length, count =>
            {
                total += count;
                _sent?.Report(total);
            });
    }

    private static void AddNames(
        MultipartFormDataContent body,
        string part,
        string? path,
        IReadOnlyList<string> names
    )
    {
        if (path is not null)
            body.Add(new ByteArrayContent(File.ReadAllBytes(path)), part);
        else if (names.Count > 0)
            body.Add(new ByteArrayContent(JsonSerializer.SerializeToUtf8Bytes(names)), part);
    }
}
