using System.Numerics;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.Architectures.Text;

/// <summary>Decides how text inputs without a pretrained encoder are vectorized.</summary>
internal static class TextDefaults
{
    private const int MaxBuckets = 4_096;

    /// <summary>With fewer buckets, additional terms mostly collide with the words.</summary>
    private const int MinBucketsForCharacters = 1_024;

    /// <summary>Training tables are dense, so this many values take 512 MiB.</summary>
    private const long MaxTableValues = 1 << 27;

    /// <summary>A short text fills few buckets, and Newton's method skips the empty ones.</summary>
    private const int MaxSolvedBuckets = 1_024;

    /// <summary>Fills in the keys that the text inputs omit. A warm start keeps those of its version.</summary>
    public static (TrainingConfig Config, IReadOnlyList<ChosenKey> Chosen) Decide(
        TrainingConfig config,
        long rows,
        ModelStart? start,
        PlanReading reading
    )
    {
        // Runs of release 0.3.0 or earlier keep their bag of words. The members of an ensemble are planned separately.
        if (!config.UsesRevisedDefaults || config.Members.Count > 0 || start?.Graph is not null)
            return (config, []);

        var inputs = config.Inputs.ToList();
        var texts = rows * inputs.Count(IsHashed);
        List<ChosenKey> chosen = [];
        foreach (var (i, input) in config.Inputs.Index().Where(pair => IsHashed(pair.Item)))
        {
            var path = $"input_features[{i}].preprocessing";
            var written = (TextPreprocessing)input.Preprocessing;
            var earlier = start?.Input(input.Name)?.Transform as TextTransform;
            var keys =
                earlier is null
                || (written.Weighting ?? WeightingOf(earlier)) != WeightingOf(earlier)
                    ? Complete(written, config, texts)
                    : Inherit(written, earlier);
            var transform = TransformOf(keys, allowsMissing: false);
            if (
                config.Privacy is not null
                && transform.IsTfIdf
                && earlier?.HasSameFeatures(transform) != true
            )
                reading.ReportKey(
                    path,
                    "weighting",
                    "tfidf would store term frequencies of the private rows in the model; set weighting: binary."
                );

            if (keys == written || transform == new TextTransform(TextPreprocessing.BinaryBuckets))
                continue;
            inputs[i] = input with { Preprocessing = keys };
            chosen.Add(new ChosenKey(path, ToYaml(transform)));
        }

        return chosen.Count == 0
            ? (config, [])
            : (
                config with
                {
                    InputFeatures = new() { Listed = inputs, Except = null },
                },
                chosen
            );
    }

    /// <summary>Creates the transform. Keys that are still omitted have the defaults of release 0.3.0.</summary>
    public static TextTransform TransformOf(TextPreprocessing keys, bool allowsMissing) =>
        new(keys.Places ?? TextPreprocessing.BinaryBuckets, allowsMissing)
        {
            Ngrams = keys.Ngrams ?? 1,
            HasCharacterNgrams = keys.CharacterNgrams ?? false,
            IsTfIdf = keys.Weighting is TextWeighting.Tfidf,
        };

    /// <summary>Estimates the cost of a text for Newton's method, in dense features.</summary>
    public static int SolvedWidth(TextPreprocessing keys)
    {
        var text = TransformOf(keys, allowsMissing: false);
        return text.IsTfIdf ? Math.Min(text.Width, MaxSolvedBuckets) : text.Width;
    }

    private static bool IsHashed(InputFeatureConfig input) =>
        input
            is {
                Preprocessing: TextPreprocessing,
                Encoder.Kind: EncoderKind.Passthrough or EncoderKind.Mlp
            };

    private static TextPreprocessing Complete(
        TextPreprocessing keys,
        TrainingConfig config,
        long texts
    )
    {
        // Trees ignore the scale of a feature, and kernel models learn it. Online and private training cannot count terms in advance.
        var isTfIdf = keys.Weighting is { } weighting
            ? weighting is TextWeighting.Tfidf
            : config
                is {
                    ModelType: ModelKind.Network,
                    Combiner.Kind: not CombinerKind.Kernel,
                    Online: null,
                    Privacy: null
                };
        var affordable = Math.Clamp(
            MaxTableValues / Math.Max(1, texts),
            TextPreprocessing.BinaryBuckets,
            MaxBuckets
        );
        var buckets =
            keys.Places
            ?? (
                isTfIdf
                    ? 1 << BitOperations.Log2((ulong)affordable)
                    : TextPreprocessing.BinaryBuckets
            );
        return keys with
        {
            Weighting = isTfIdf ? TextWeighting.Tfidf : TextWeighting.Binary,
            Places = buckets,
            Ngrams = keys.Ngrams ?? (isTfIdf && buckets >= MaxBuckets ? 2 : 1),
            CharacterNgrams =
                keys.CharacterNgrams ?? (isTfIdf && buckets >= MinBucketsForCharacters),
        };
    }

    private static TextPreprocessing Inherit(TextPreprocessing keys, TextTransform earlier) =>
        keys with
        {
            Weighting = WeightingOf(earlier),
            Places = keys.Places ?? earlier.Width,
            Ngrams = keys.Ngrams ?? earlier.Ngrams,
            CharacterNgrams = keys.CharacterNgrams ?? earlier.HasCharacterNgrams,
        };

    private static TextWeighting WeightingOf(TextTransform text) =>
        text.IsTfIdf ? TextWeighting.Tfidf : TextWeighting.Binary;

    private static string ToYaml(TextTransform text) =>
        $"{{ weighting: {(text.IsTfIdf ? "tfidf" : "binary")}, hash_buckets: {text.Width}, ngrams: {text.Ngrams}, character_ngrams: {(text.HasCharacterNgrams ? "true" : "false")} }}";
}
