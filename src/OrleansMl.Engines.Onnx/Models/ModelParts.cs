using OrleansMl.Contracts;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Inference;
using OrleansMl.Core.OnnxFiles;

namespace OrleansMl.Engines.Onnx.Models;

/// <summary>Writes a model and the files that hold its weights as one ONNX file.</summary>
internal sealed class ModelParts
{
    private readonly ModelSourceFile _model;
    private readonly Dictionary<string, ModelSourceFile> _others;

    private ModelParts(IReadOnlyList<ModelSourceFile> files)
    {
        _model = files[0];
        _others = files.Skip(1).ToDictionary(file => NormalizeName(file.Name));
    }

    /// <param name="files">The model file and its external data files.</param>
    /// <param name="model">The content of the model file.</param>
    /// <param name="tensors">The external tensors.</param>
    /// <param name="maxBytes">The maximum output size.</param>
    /// <exception cref="InvalidInputException">A file is missing, outside the model's folder or too short, or the result is too large.</exception>
    public static void Write(
        IReadOnlyList<ModelSourceFile> files,
        OnnxField model,
        IReadOnlyList<ExternalTensor> tensors,
        string target,
        long maxBytes
    )
    {
        var parts = new ModelParts(files);
        parts.Check(tensors);
        var whole = parts.Inline(model) ?? model.Content;
        var bytes = whole.Length;
        if (bytes > maxBytes)
            throw new InvalidInputException(
                $"{files[0].Name} has {bytes:N0} bytes including its weights; the limit for a model is {maxBytes:N0}."
            );
        using var output = new FileStream(target, FileMode.CreateNew, FileAccess.Write);
        whole.Write(output);
    }

    private void Check(IReadOnlyList<ExternalTensor> tensors)
    {
        foreach (var astray in tensors.Select(tensor => tensor.Location).Distinct())
        {
            if (IsUnsafeLocation(astray))
                throw new InvalidInputException(
                    $"{_model.Name} references weights in '{astray}', outside its own folder; a model may only reference files uploaded with it. Save the model again with the weights in the same folder."
                );
        }
        string[] missing =
        [
            .. tensors
                .Select(tensor => tensor.Location)
                .Distinct()
                .Where(location => Find(location) is null),
        ];
        if (missing.Length > 0)
            throw new InvalidInputException(
                $"{_model.Name} stores weights in {Names(missing)}, which {(missing.Length == 1 ? "was" : "were")} not uploaded with it. Upload all files together: oml model import MODEL {_model.Name} {Names(missing, quote: "")} (over HTTP, send the files as parts of a multipart/form-data body)."
            );
        foreach (var tensor in tensors)
        {
            var file = Find(tensor.Location)!;
            var length = new FileInfo(file.Path).Length;
            if (tensor.Offset > length || tensor.Length > length - tensor.Offset)
                throw new InvalidInputException(
                    $"{file.Name} is truncated or does not belong to {_model.Name}. The tensor '{tensor.Name}' needs {tensor.Length:N0} bytes at offset {tensor.Offset:N0}, but the file has only {length:N0} bytes."
                );
        }
    }

    /// <summary>Returns a message with its external tensors inlined; null if it has none.</summary>
    private FilePiece? Inline(OnnxField message) =>
        message.Message switch
        {
            OnnxMessage.None => null,
            OnnxMessage.Tensor => InlineTensor(message),
            _ => message.Edit(field => Inline(field)?.In(field.Number)),
        };

    private FilePiece? InlineTensor(OnnxField source)
    {
        if (ExternalTensor.Read(source) is not { } tensor)
            return null;

        var header = source.Without(field =>
            field.Number
                is TensorProto.ExternalDataFieldNumber
                    or TensorProto.DataLocationFieldNumber
                    or TensorProto.RawDataFieldNumber
        );
        return FilePiece.Join(
            header,
            new FilePiece(tensor.Length, Copy).In(TensorProto.RawDataFieldNumber)
        );

        void Copy(Stream output)
        {
            using var file = File.OpenRead(Find(tensor.Location)!.Path);
            FilePiece.Of(file, tensor.Offset, tensor.Length).Write(output);
        }
    }

    private ModelSourceFile? Find(string location)
    {
        var name = NormalizeName(location);
        if (_others.TryGetValue(name, out var file))
            return file;
        // Individually uploaded files have no folders, so match by file name if it is unique.
        var last = name[(name.LastIndexOf('/') + 1)..];
        ModelSourceFile[] alike =
        [
            .. _others.Values.Where(other => NormalizeName(other.Name) == last),
        ];
        return alike.Length == 1 ? alike[0] : null;
    }

    private static bool IsUnsafeLocation(string location) =>
        location.Length == 0
        || location.Contains('\0')
        || location.StartsWith('/')
        || location.StartsWith('\\')
        || (location.Length > 1 && location[1] == ':')
        || location.Split('/', '\\').Contains("..");

    private static string NormalizeName(string name) =>
        string.Join('/', name.Split('/', '\\').Where(part => part is not ("" or ".")));

    private static string Names(string[] files, string quote = "'")
    {
        const int MaxShown = 5;
        var names = string.Join(
            quote.Length > 0 ? ", " : " ",
            files.Take(MaxShown).Select(file => $"{quote}{file}{quote}")
        );
        return files.Length <= MaxShown
            ? names
            : $"{names}{(quote.Length > 0 ? $" and {files.Length - MaxShown} more" : " …")}";
    }
}
