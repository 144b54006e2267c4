using OrleansMl.Core.OnnxFiles;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training.Pretrained;

namespace OrleansMl.Engines.Torch.Datasets.Embeddings;

/// <summary>Counts the texts whose ends an encoder does not read.</summary>
internal static class TruncatedTexts
{
    /// <summary>Returns a note for the run, or null if the encoder truncates none of the cells.</summary>
    public static string? Describe(
        string input,
        EncoderFile encoder,
        IEnumerable<string?> cells,
        WorkerPulse pulse
    )
    {
        using var onnx = File.OpenRead(encoder.Path);
        if (
            OnnxMetadata.Find(onnx, ModelPreprocessing.MetadataKey) is not { } json
            || ModelPreprocessing.Parse(json).Inputs is not [TextInput step]
        )
            return null;

        var tokenizer = step.CreateTokenizer();
        var texts = 0L;
        var truncated = 0L;
        foreach (var chunk in cells.OfType<string>().Chunk(512))
        {
            pulse.Beat();
            texts += chunk.Length;
            truncated += chunk.Count(text =>
                tokenizer.Encode(text, step.MaxTokens + 1).Length > step.MaxTokens
            );
        }

        return truncated == 0
            ? null
            : $"The encoder {encoder.Encoder.Version} reads at most {step.MaxTokens:N0} tokens, so it truncates {truncated:N0} of the {texts:N0} texts of '{input}'.";
    }
}
