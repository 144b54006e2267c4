using System.Buffers;
using System.Buffers.Text;
using System.Text;
using System.Text.Unicode;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Tensors;

/// <summary>Decodes image files that were sent as base64 or as data URLs.</summary>
public static class Base64Images
{
    private const int MaxShown = 40;

    /// <summary>Returns the request with the bytes of a file in each element of its image inputs.</summary>
    /// <exception cref="InvalidInputException">An element is text, but not base64.</exception>
    public static InferenceRequest Decode(
        ModelVersionId model,
        ModelSignature signature,
        InferenceRequest request
    )
    {
        ArgumentNullException.ThrowIfNull(signature);
        ArgumentNullException.ThrowIfNull(request);

        InferenceTensor[] tensors = [.. request.Inputs ?? []];
        foreach (var input in signature.Inputs.Where(input => input.Kind is ColumnKind.ImageFile))
        {
            // A missing input is reported when the whole request is validated.
            var index = Array.FindIndex(tensors, tensor => tensor?.Name == input.Name);
            if (index < 0)
                continue;

            TensorValidation.CheckTensor(model, new ExpectedInput(input), tensors[index]);
            tensors[index] = Decode(tensors[index]);
        }
        return request with { Inputs = tensors };
    }

    private static InferenceTensor Decode(InferenceTensor tensor)
    {
        var elements = TensorValues.Elements(tensor);
        if (!elements.Any(IsText))
            return tensor;

        var input = $"the input '{tensor.Name}'";
        var files = elements.Select(
            (element, row) =>
                IsText(element)
                    ? Decode(
                        element.Span,
                        elements.Count == 1 ? input : $"row {row + 1} of {input}"
                    )
                    : element.ToArray()
        );
        return tensor with { Data = TensorValues.OfBytes([.. files]) };
    }

    // JPEG and PNG files are invalid UTF-8, and the header of a WebP file has a zero byte.
    private static bool IsText(ReadOnlyMemory<byte> element) =>
        !element.IsEmpty && Utf8.IsValid(element.Span) && !element.Span.Contains((byte)0);

    private static byte[] Decode(ReadOnlySpan<byte> text, string place)
    {
        var marker = ";base64,"u8;
        var base64 =
            text.StartsWith("data:"u8) && text.IndexOf(marker) is >= 0 and var at
                ? text[(at + marker.Length)..]
                : text;

        var file = new byte[Base64Url.GetMaxDecodedLength(base64.Length)];
        if (
            Base64.DecodeFromUtf8(base64, file, out _, out var length) is OperationStatus.Done
            || Base64Url.DecodeFromUtf8(base64, file, out _, out length) is OperationStatus.Done
        )
            return file[..length];

        var shown =
            text.Length > MaxShown
                ? $"{Encoding.UTF8.GetString(text[..MaxShown])}…"
                : Encoding.UTF8.GetString(text);
        throw new InvalidInputException(
            $"{place} is the text '{shown}', expected an image file as bytes, base64 or a data URL. Send the file's content: the server does not open paths or URLs."
        );
    }
}
