using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Net.Http.Headers;
using OrleansMl.Core.Inference;
using OrleansMl.Core.ModelImport;
using OrleansMl.Gateway.Datasets;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.ModelImport;

/// <summary>Spools a model's files, sent either as the body or as multipart content.</summary>
internal sealed class ModelUploadReader(
    HttpContext context,
    Spool spool,
    SpoolFolder folder,
    GatewayOptions limits
)
{
    private const string LabelsPart = "labels";
    private const string ColumnsPart = "columns";
    private const string SamplePart = "sample";
    private const string Extension = ".onnx";

    // Allowance for part headers, boundaries, labels and the sample.
    private const long Overhead = 16L << 20;

    private readonly List<ModelSourceFile> _files = [];
    private IReadOnlyList<string>? _labels;
    private IReadOnlyList<string>? _columns;
    private byte[]? _sample;
    private long _modelBytes;
    private Dictionary<string, string>? _configuration;
    private long _configurationBytes;

    /// <param name="name">The file's name where the body is the file.</param>
    public async Task<ModelUpload> ReadAsync(string name)
    {
        var request = context.Request;
        var isMultipart =
            request.ContentType?.StartsWith("multipart/", StringComparison.OrdinalIgnoreCase)
            == true;
        if (request.ContentLength > limits.MaxModelBytes + (isMultipart ? Overhead : 0))
            throw TooLarge();
        RequestBodies.LiftServerLimit(context);
        spool.RequireSpace(request.ContentLength ?? 0);

        if (isMultipart)
            await MultipartParts.ReadAsync(context, ReadPartAsync);
        else
            await AddAsync(name, request.Body);
        if (!isMultipart && _modelBytes == 0)
            throw RequestException.Invalid("The body is empty: expected an ONNX file.");
        return _files.Count > 0
            ? new ModelUpload(ModelFirst(_files), _labels, _sample)
            {
                Columns = _columns,
                Configuration = _configuration,
            }
            : throw RequestException.Invalid(
                "The upload contains no model. Send the ONNX file as a multipart part with a filename."
            );
    }

    private async Task ReadPartAsync(
        MultipartSection section,
        ContentDispositionHeaderValue? disposition
    )
    {
        var part = MultipartParts.Unquote(disposition?.Name.Value ?? "");
        if (part is SamplePart)
        {
            _sample = await MultipartParts.ReadAsync(
                section,
                part,
                limits.MaxInferenceBytes,
                nameof(limits.MaxInferenceBytes),
                context.RequestAborted
            );
        }
        else if (part is LabelsPart or ColumnsPart)
        {
            var text = await MultipartParts.ReadSmallAsync(
                section,
                part,
                limits,
                context.RequestAborted
            );
            if (part == LabelsPart)
                _labels = ClassLabelText.Read(text);
            else
                _columns = ClassLabelText.Read(text, part);
        }
        else if (ModelConfiguration.Includes(part))
        {
            await AddConfigurationAsync(part, section.Body);
        }
        else if (disposition is not null && disposition.IsFileDisposition())
        {
            CheckFileCount();
            await AddAsync(MultipartParts.FileName(disposition), section.Body);
        }
        else
        {
            throw RequestException.Invalid(
                $"The part '{part}' has no filename. Send each model file with a filename. Any other part must be named '{LabelsPart}', '{ColumnsPart}' or '{SamplePart}'. Preprocessing goes in a part named '{ModelConfiguration.DocumentName}', or in parts named after a model folder's files, such as 'tokenizer.json'."
            );
        }
    }

    private void CheckFileCount()
    {
        if (_files.Count + (_configuration?.Count ?? 0) == limits.MaxUploadFiles)
            throw RequestException.Invalid(
                $"The upload exceeds the limit of {limits.MaxUploadFiles} files ({GatewayOptions.Section}:{nameof(limits.MaxUploadFiles)})."
            );
    }

    private async Task AddConfigurationAsync(string part, Stream body)
    {
        CheckFileCount();
        var path = folder.NextFile();
        _configurationBytes += await SpooledCopy.ToFileAsync(
            body,
            path,
            spool,
            ModelConfiguration.MaxBytes - _configurationBytes,
            () =>
                RequestException.Invalid(
                    $"With '{part}', the tokenizer and configuration files exceed their limit of {ModelConfiguration.MaxBytes >> 20} MiB."
                ),
            context.RequestAborted
        );
        var bytes = await File.ReadAllBytesAsync(path, context.RequestAborted);
        var text = DocumentText.Read(bytes, $"part '{part}'");
        if (text.StartsWith("version https://git-lfs", StringComparison.Ordinal))
            throw RequestException.Invalid(
                $"{part} is a Git LFS pointer. Run 'git lfs pull' in the model's folder."
            );
        _configuration ??= [];
        if (!_configuration.TryAdd(part, text))
            throw RequestException.Invalid($"The part '{part}' was sent twice.");
    }

    private async Task AddAsync(string file, Stream body)
    {
        if (_files.Exists(other => other.Name == file))
            throw RequestException.Invalid($"The file '{file}' was sent twice.");
        var path = folder.NextFile();
        _modelBytes += await SpooledCopy.ToFileAsync(
            body,
            path,
            spool,
            limits.MaxModelBytes - _modelBytes,
            TooLarge,
            context.RequestAborted
        );
        _files.Add(new ModelSourceFile(file, path));
    }

    private RequestException TooLarge() =>
        RequestException.TooLarge(
            "The model",
            limits.MaxModelBytes,
            nameof(GatewayOptions.MaxModelBytes)
        );

    // A folder's files arrive in name order, so the model may not be first.
    private static List<ModelSourceFile> ModelFirst(List<ModelSourceFile> files)
    {
        var models = files.FindAll(file =>
            file.Name.EndsWith(Extension, StringComparison.OrdinalIgnoreCase)
        );
        return models is [var model] ? [model, .. files.Where(file => file != model)] : files;
    }
}
