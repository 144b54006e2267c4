using System.Text.Json;

namespace OrleansMl.Client.Models;

/// <summary>The body of an import: the ONNX file itself, or multipart content if there are additional files.</summary>
internal sealed class ModelUpload
{
    private readonly (string Path, long Length)[] _files;
    private readonly ModelImportOptions _options;
    private readonly IProgress<long>? _sent;

    /// <exception cref="FileNotFoundException">A file does not exist.</exception>
    public ModelUpload(string path, ModelImportOptions options, IProgress<long>? sent)
    {
        _files =
        [
            .. new[] { path }
                .Concat(options.WeightPaths)
                .Select(file => (file, FileContent.LengthOf(file))),
        ];
        _options = options;
        _sent = sent;
        foreach (
            var other in new[] { options.ClassLabelsPath, options.ColumnsPath, options.SamplePath }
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
        foreach (var file in _files)
            body.Add(Content(file), "file", Path.GetFileName(file.Path));
        return body;

        FileContent Content((string Path, long Length) file) =>
            new(
                file.Path,
                file.Length,
                count =>
                {
                    total += count;
                    _sent?.Report(total);
                }
            );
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
