using OrleansMl.Contracts;
using OrleansMl.Core.Protobuf;
using OrleansMl.Core.Serving;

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
    /// <param name="model">The model's bytes.</param>
    /// <param name="tensors">The external tensors.</param>
    /// <param name="maxBytes">The maximum output size.</param>
    /// <exception cref="InvalidInputException">A file is missing, outside the model's folder or too short, or the result is too large.</exception>
    public static void Write(
        IReadOnlyList<ModelSourceFile> files,
        ReadOnlySpan<byte> model,
        IReadOnlyList<ExternalTensor> tensors,
        string target,
        long maxBytes
    )
    {
        var parts = new ModelParts(files);
        parts.Check(tensors);
        var pieces = parts.Rewrite(OnnxMessage.Model, model, 0);
        var bytes = pieces.Sum(piece => piece.Length);
        if (bytes > maxBytes)
            throw new InvalidInputException(
                $"{files[0].Name} has {bytes:N0} bytes including its weights; the limit for a model is {maxBytes:N0}."
            );
        using var output = new FileStream(target, FileMode.CreateNew, FileAccess.Write);
        Dictionary<string, FileStream> open = [];
        try
        {
            foreach (var piece in pieces)
            {
                if (piece.Literal is { } literal)
                    output.Write(literal);
                else if (piece.Path is null)
                    output.Write(model.Slice((int)piece.Offset, (int)piece.Length));
                else
                    Copy(piece, open, output);
            }
        }
        finally
        {
            foreach (var file in open.Values)
                file.Dispose();
        }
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

    // Returns the message with all tensors inlined, as file segments, so that lengths are known before writing.
    private List<FilePiece> Rewrite(OnnxMessage message, ReadOnlySpan<byte> content, long offset)
    {
        if (message is OnnxMessage.Tensor)
            return Inline(content, offset);
        var pieces = new List<FilePiece>();
        var fields = new ProtobufReader(content);
        while (fields.Read())
        {
            var child = fields.HasContent
                ? OnnxFields.Child(message, fields.Field)
                : OnnxMessage.Other;
            var start = offset + fields.End - fields.Content.Length;
            var inner = child is OnnxMessage.Other ? null : Rewrite(child, fields.Content, start);
            if (inner is null or [{ Path: null, Literal: null }] or [])
            {
                Add(pieces, offset + fields.Start, fields.End - fields.Start);
                continue;
            }
            pieces.Add(Head(fields.Field, inner.Sum(piece => piece.Length)));
            pieces.AddRange(inner);
        }
        return pieces;
    }

    private List<FilePiece> Inline(ReadOnlySpan<byte> content, long offset)
    {
        if (ExternalTensor.Read(content) is not { } tensor)
            return [new FilePiece(null, offset, content.Length, null)];
        var pieces = new List<FilePiece>();
        var fields = new ProtobufReader(content);
        while (fields.Read())
        {
            if (
                fields.Field
                is not (
                    OnnxFields.TensorExternalData
                    or OnnxFields.TensorDataLocation
                    or OnnxFields.TensorRawData
                )
            )
                Add(pieces, offset + fields.Start, fields.End - fields.Start);
        }
        pieces.Add(Head(OnnxFields.TensorRawData, tensor.Length));
        pieces.Add(new FilePiece(Find(tensor.Location)!.Path, tensor.Offset, tensor.Length, null));
        return pieces;
    }

    private static void Add(List<FilePiece> pieces, long offset, long length)
    {
        if (
            pieces is [.., { Path: null, Literal: null } last]
            && last.Offset + last.Length == offset
        )
            pieces[^1] = last with { Length = last.Length + length };
        else
            pieces.Add(new FilePiece(null, offset, length, null));
    }

    // The key and length before a field's content.
    private static FilePiece Head(int field, long length)
    {
        var bytes = ProtobufWriter.Head(field, length);
        return new FilePiece(null, 0, bytes.Length, bytes);
    }

    private static void Copy(
        FilePiece piece,
        Dictionary<string, FileStream> open,
        FileStream output
    )
    {
        if (!open.TryGetValue(piece.Path!, out var file))
            open[piece.Path!] = file = File.OpenRead(piece.Path!);
        file.Position = piece.Offset;
        var buffer = new byte[Math.Min(piece.Length, 1 << 20)];
        for (var rest = piece.Length; rest > 0; )
        {
            var part = buffer.AsSpan(0, (int)Math.Min(rest, buffer.Length));
            file.ReadExactly(part);
            output.Write(part);
            rest -= part.Length;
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
