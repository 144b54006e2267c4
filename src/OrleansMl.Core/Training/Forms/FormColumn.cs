using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Training.Forms;

/// <summary>A column that a <see cref="TrainingForm"/> offers as an input.</summary>
/// <param name="Name">The column's name.</param>
/// <param name="Type">The input's type; null if the column cannot be an input.</param>
/// <param name="Description">A summary of its values, or the reason why it cannot be an input.</param>
public sealed record FormColumn(string Name, FeatureType? Type, string Description);
