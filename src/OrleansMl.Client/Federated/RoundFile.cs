using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Safetensors;
using static System.FormattableString;

namespace OrleansMl.Client.Federated;

/// <summary>Reads a round's weights file.</summary>
internal static class RoundFile
{
    /// <summary>Returns the layout of the tensors that are shared with the cluster.</summary>
    public static UpdateLayout LayoutOf(DevicePlanModel model) =>
        UpdateLayout.Of([
            .. model.Tensors.Select(t => new ParameterSpec(t.Name, t.Shape, Trained: true)),
        ]);

    /// <summary>Returns the layout of the shared tensors, followed by the file's personal tensors, which stay on the device (FedPer: Arivazhagan et al. 2019, arXiv 1912.00818).</summary>
    public static UpdateLayout AddPersonal(UpdateLayout shared, SafetensorsFile file)
    {
        var known = shared.Tensors.Select(static tensor => tensor.Name).ToHashSet();
        return UpdateLayout.Of([
            .. shared.Tensors,
            .. file
                .Tensors.Where(tensor =>
                    tensor.Type == SafetensorsType.F32
                    && !known.Contains(tensor.Name)
                    && !tensor.Name.StartsWith(UpdateFile.Prefix(1), StringComparison.Ordinal)
                )
                .Select(static tensor => new ParameterSpec(
                    tensor.Name,
                    tensor.Shape,
                    Trained: true
                )),
        ]);
    }

    /// <summary>Reads the layout's tensors from the file into one flat array.</summary>
    /// <exception cref="InvalidDataException">A tensor is missing or has the wrong size.</exception>
    public static float[] Read(SafetensorsFile file, UpdateLayout layout, string prefix = "")
    {
        var values = new float[layout.Elements];
        var place = 0;
        foreach (var tensor in layout.Tensors)
        {
            var found = file.Get(prefix + tensor.Name).AsSingles();
            if (found.Length != tensor.Elements)
                throw new InvalidDataException(
                    Invariant(
                        $"Tensor '{tensor.Name}' has {found.Length} values, but the round's plan expects {tensor.Elements}."
                    )
                );
            found.CopyTo(values.AsSpan(place));
            place += found.Length;
        }
        return values;
    }
}
